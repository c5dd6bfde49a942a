package io.silkkv.ops.promise;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.grpc.ServiceDescriptor;
import io.grpc.protobuf.ProtoFileDescriptorSupplier;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** Calls, fields and constants of {@code silkkv.v1}. Names count too: JSON and Java use them. */
final class WireApi {
  /** For nodes and their own page. Every other service is promised, also a new one. */
  private static final Set<String> INTERNAL =
      Set.of(
          "silkkv.v1.Console", "silkkv.v1.Founders", "silkkv.v1.PeerCache", "silkkv.v1.PeerHealth");

  private WireApi() {}

  static Stream<String> facts() {
    return new ClassFileImporter()
        .importPackages("io.silkkv.v1").stream()
            .filter(type -> type.getSimpleName().endsWith("Grpc"))
            .map(type -> service(type.reflect()))
            .filter(service -> !INTERNAL.contains(service.getName()))
            .map(service -> (ProtoFileDescriptorSupplier) service.getSchemaDescriptor())
            .flatMap(schema -> file(schema.getFileDescriptor()));
  }

  private static ServiceDescriptor service(Class<?> stubs) {
    try {
      return (ServiceDescriptor) stubs.getMethod("getServiceDescriptor").invoke(null);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(stubs + " is not a generated gRPC class", e);
    }
  }

  private static Stream<String> file(FileDescriptor file) {
    return Stream.of(
            file.getDependencies().stream().flatMap(WireApi::file),
            file.getServices().stream()
                .flatMap(each -> each.getMethods().stream())
                .map(WireApi::call),
            file.getMessageTypes().stream().flatMap(WireApi::message),
            file.getEnumTypes().stream().flatMap(WireApi::constants))
        .flatMap(Function.identity());
  }

  private static Stream<String> message(Descriptor message) {
    return Stream.of(
            message.getFields().stream().map(WireApi::field),
            message.getNestedTypes().stream().flatMap(WireApi::message),
            message.getEnumTypes().stream().flatMap(WireApi::constants))
        .flatMap(Function.identity());
  }

  private static String call(MethodDescriptor call) {
    return String.format(
        "%s(%s%s) returns %s%s",
        call.getFullName(),
        call.isClientStreaming() ? "stream " : "",
        call.getInputType().getName(),
        call.isServerStreaming() ? "stream " : "",
        call.getOutputType().getName());
  }

  private static String field(FieldDescriptor field) {
    return String.format(
        "%s = %s: %s%s%s",
        field.getFullName(),
        field.getNumber(),
        field.isRepeated() ? "repeated " : "",
        field.toProto().hasTypeName()
            ? field.toProto().getTypeName()
            : field.getType().name().toLowerCase(Locale.ROOT),
        field.getContainingOneof() == null ? "" : " in " + field.getContainingOneof().getName());
  }

  private static Stream<String> constants(EnumDescriptor type) {
    return type.getValues().stream().map(value -> value.getFullName() + " = " + value.getNumber());
  }
}
