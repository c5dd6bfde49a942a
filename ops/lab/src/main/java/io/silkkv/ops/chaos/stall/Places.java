package io.silkkv.ops.chaos.stall;

import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.Instruction;
import java.lang.classfile.MethodModel;
import java.lang.classfile.MethodTransform;
import java.lang.classfile.Opcode;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.lang.instrument.ClassFileTransformer;
import java.security.ProtectionDomain;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Marks the places at which {@link StallAgent} can stall a thread: the start of each method of
 * Ratis' server and of SilkKV's adapter, and the end of each {@code synchronized} block there.
 */
final class Places implements ClassFileTransformer {
  private static final List<String> PACKAGES =
      List.of("org/apache/ratis/server/", "io/silkkv/raftsm/ratis/", "io/silkkv/raftsm/consensus/");

  private static final ClassDesc AGENT = ClassDesc.of(StallAgent.class.getName());
  private static final MethodTypeDesc HOOK =
      MethodTypeDesc.of(ConstantDescs.CD_void, ConstantDescs.CD_String);

  private final ClassFile files =
      ClassFile.of(
          ClassFile.ClassHierarchyResolverOption.of(
              ClassHierarchyResolver.ofResourceParsing(ClassLoader.getSystemClassLoader())
                  .cached(ConcurrentHashMap::new)));

  /**
   * @param name of a class, with slashes
   */
  static boolean areIn(String name) {
    return PACKAGES.stream().anyMatch(name::startsWith);
  }

  @Override
  public byte @Nullable [] transform(
      ClassLoader loader,
      @Nullable String name,
      @Nullable Class<?> old,
      ProtectionDomain domain,
      byte[] bytes) {
    if (name == null || !areIn(name)) {
      return null;
    }
    ClassModel model = files.parse(bytes);
    String type = name.substring(name.lastIndexOf('/') + 1);
    return files.transformClass(
        model,
        (builder, element) -> {
          if (element instanceof MethodModel method) {
            Marks marks = new Marks(type + "." + method.methodName());
            builder.transformMethod(method, MethodTransform.transformingCode(marks));
          } else {
            builder.with(element);
          }
        });
  }

  /** Puts the agent's hooks into one method. */
  private static final class Marks implements CodeTransform {
    private final String method;
    private boolean unlocked;

    Marks(String method) {
      this.method = method;
    }

    @Override
    public void atStart(CodeBuilder code) {
      code.ldc(method).invokestatic(AGENT, "entering", HOOK);
    }

    /** A hook right behind the unlock would lie within the block's exception handler. */
    @Override
    public void accept(CodeBuilder code, CodeElement element) {
      if (element instanceof Instruction instruction) {
        if (unlocked) {
          code.ldc(method).invokestatic(AGENT, "unlocked", HOOK);
        }
        unlocked = instruction.opcode() == Opcode.MONITOREXIT;
      }
      code.with(element);
    }
  }
}
