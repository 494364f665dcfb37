/// Tells Spring Boot about the JDBC driver. Only Spring Boot loads this package.
@NullMarked
package dev.mainstay.client.spring;

import org.jspecify.annotations.NullMarked;
