<web-app xmlns="http://xmlns.jcp.org/xml/ns/javaee" version="4.0">
  <context-param>
    <param-name>kar-actor-classes</param-name>
    <param-value>conformance.Cases,conformance.Peer</param-value>
  </context-param>
  <context-param>
    <param-name>kar-actor-types</param-name>
    <param-value>Cases,Peer</param-value>
  </context-param>
</web-app>
