package pawl.spring;

import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.Objects;
import java.util.function.Function;
import pawl.WebConsole;

/**
 * Serves Pawl's web console from your application, behind your own login. Register it as a bean:
 * {@code new ServletRegistrationBean<>(new ConsoleServlet(request -> ...), "/pawl/*")}.
 */
public final class ConsoleServlet extends HttpServlet {
  private static final long serialVersionUID = 1;

  private final transient Function<HttpServletRequest, WebConsole.User> identify;

  /**
   * Creates the servlet.
   *
   * @param identify returns the logged-in user of a request, with that user's role. If it returns null, the response has status 403
   */
  public ConsoleServlet(Function<HttpServletRequest, WebConsole.User> identify) {
    this.identify = Objects.requireNonNull(identify);
  }

  @Override
  protected void service(HttpServletRequest request, HttpServletResponse response) throws IOException {
    var user = identify.apply(request);
    var headers = new HashMap<String, String>();
    for (String name : Collections.list(request.getHeaderNames())) {
      boolean own = name.equalsIgnoreCase("cookie") || name.equalsIgnoreCase("authorization"); // of the application's login
      if (!own) headers.put(name, request.getHeader(name));
    }
    String url = request.getRequestURI() + "?" + Objects.toString(request.getQueryString(), "");
    byte[] body = request.getInputStream().readNBytes(user == null ? 0 : WebConsole.BODY_LIMIT + 1);
    var answer = WebConsole.answer(new WebConsole.Request(request.getMethod(), url, request.getContextPath() + request.getServletPath(), headers, body), user);
    response.setStatus(answer.status());
    answer.headers().forEach(response::setHeader);
    response.getOutputStream().write(answer.body());
  }
}
