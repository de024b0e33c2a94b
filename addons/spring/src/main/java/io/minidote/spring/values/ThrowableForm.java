package io.minidote.spring.values;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;

/// Jackson's mix-in for exceptions. Spring Security keeps that of a failed login in the session.
/// The JDK hides its fields, and its request has the password.
@JsonAutoDetect(fieldVisibility = JsonAutoDetect.Visibility.NONE)
@JsonIgnoreProperties({"cause", "stackTrace", "suppressed", "authenticationRequest"})
interface ThrowableForm {}
