<server description="An application on KAR's client for Java">
  <featureManager>
    <feature>jaxrs-2.1</feature>
    <feature>jsonp-1.1</feature>
    <feature>mpRestClient-2.0</feature>
    <feature>cdi-2.0</feature>
  </featureManager>
  <httpEndpoint id="defaultHttpEndpoint" host="127.0.0.1" httpPort="${env.KAR_APP_PORT}" httpsPort="-1"/>
  <applicationManager startTimeout="5m"/>
  <webApplication location="conformance.war" contextRoot="/">
    <classloader apiTypeVisibility="+third-party"/>
  </webApplication>
</server>
