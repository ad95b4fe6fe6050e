package conformance;

import java.io.StringReader;
import java.util.Set;
import javax.json.Json;
import javax.ws.rs.ApplicationPath;
import javax.ws.rs.DELETE;
import javax.ws.rs.GET;
import javax.ws.rs.POST;
import javax.ws.rs.PUT;
import javax.ws.rs.Path;
import javax.ws.rs.Produces;
import javax.ws.rs.core.Application;

/** The service that the cases call. */
@ApplicationPath("/app")
public class Service extends Application {
  @Override
  public Set<Class<?>> getClasses() {
    return Set.of(Routes.class);
  }

  @Path("/")
  public static class Routes {
    @POST
    @Path("echo")
    @Produces("application/json")
    public String echo(String body) {
      return body;
    }

    @POST
    @Path("note")
    public void note(String body) {
      Notes.add("service", Json.createReader(new StringReader(body)).readValue());
    }

    @GET
    @Path("verb")
    @Produces("application/json")
    public String get() {
      return "[\"GET\"]";
    }

    @PUT
    @Path("verb")
    @Produces("application/json")
    public String put(String body) {
      return "{\"put\":" + body + "}";
    }

    @DELETE
    @Path("verb")
    @Produces("application/json")
    public String delete() {
      return "[\"DELETE\"]";
    }
  }
}
