package shop;

import jakarta.servlet.Filter;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Objects;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.web.servlet.ServletRegistrationBean;
import org.springframework.context.annotation.Bean;
import pawl.Actor;
import pawl.Feed;
import pawl.Pawl;
import pawl.PawlLog;
import pawl.WebConsole;
import pawl.WebConsole.Role;
import pawl.spring.ConsoleServlet;

/** An application whose login is a cookie with the name of the user. */
@EnableAutoConfiguration
public class Shop {
  public record Sale(long cents) {}

  public static class Till extends Actor {
    public long add(Sale sale) {
      if (sale.cents < 0) throw new IllegalArgumentException("no refunds");
      return sale.cents;
    }
  }

  public static class Chat extends Actor {
    PawlLog<String> messages;

    public void say(String text) {
      messages.append(text);
    }
  }

  public static void main(String[] arguments) {
    Pawl.serve(Till.class, Chat.class);
    SpringApplication.run(Shop.class, "--server.address=127.0.0.1", "--server.port=" + System.getenv("PORT"));
  }

  @Bean
  ServletRegistrationBean<HttpServlet> events() {
    return new ServletRegistrationBean<>(new HttpServlet() {
      private static final long serialVersionUID = 1;

      @Override
      protected void doGet(HttpServletRequest request, HttpServletResponse response) throws IOException {
        var chat = Pawl.ref(Chat.class, "ann");
        var cursor = Objects.toString(request.getHeader("Last-Event-ID"), request.getParameter("after"));
        Feed.HEADERS.forEach(response::setHeader);
        chat.follow("messages", String.class, cursor).sse(response.getOutputStream());
      }
    }, "/events");
  }

  @Bean
  Filter login() {
    return (request, response, chain) -> chain.doFilter(new HttpServletRequestWrapper((HttpServletRequest) request) {
      @Override
      public String getRemoteUser() {
        return getCookies() == null ? null : getCookies()[0].getValue();
      }

      @Override
      public boolean isUserInRole(String role) {
        return "alice".equals(getRemoteUser());
      }
    }, response);
  }

  @Bean
  ServletRegistrationBean<ConsoleServlet> pawlConsole() {
    return new ServletRegistrationBean<>(new ConsoleServlet(request -> request.getRemoteUser() == null ? null
        : new WebConsole.User(request.getRemoteUser(), request.isUserInRole("ADMIN") ? Role.OPERATOR : Role.VIEWER)), "/pawl/*");
  }
}
