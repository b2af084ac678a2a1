package azimuth.search;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Adds hooks to one method of a class file. The format is chapter 4 of the JVM specification; the JDK has no public API
 * for it before version 24.
 */
final class ClassFile {

  private static final int POOL_COUNT_OFFSET = 8;
  private static final int UTF8 = 1,
    LONG = 5,
    DOUBLE = 6,
    CLASS = 7,
    STRING = 8,
    METHOD = 10,
    INTERFACE_METHOD = 11,
    NAME_AND_TYPE = 12;
  private static final int[] CONSTANT_BYTES_BY_TAG = { 0, 0, 0, 4, 4, 8, 8, 2, 2, 4, 4, 4, 4, 0, 0, 3, 2, 4, 4, 2, 2 };
  private static final int ACONST_NULL = 0x01,
    LDC_W = 0x13,
    ALOAD = 0x19,
    ALOAD_0 = 0x2a,
    ALOAD_1 = 0x2b;
  private static final int ALOAD_2 = 0x2c,
    ASTORE_1 = 0x4c,
    POP = 0x57,
    ARETURN = 0xb0,
    CHECKCAST = 0xc0;
  private static final int RETURN = 0xb1,
    INVOKEVIRTUAL = 0xb6,
    INVOKESPECIAL = 0xb7,
    INVOKESTATIC = 0xb8,
    INVOKEINTERFACE = 0xb9,
    ATHROW = 0xbf;
  private static final int SAME_LOCALS_1_STACK_ITEM_EXTENDED = 247,
    ITEM_OBJECT = 7;

  private final ByteBuffer input;
  private final String[] texts;
  private final Output addedConstants = new Output();
  private final int poolEnd;
  private int constantCount;
  private int position = POOL_COUNT_OFFSET;

  ClassFile(byte[] bytes) {
    input = ByteBuffer.wrap(bytes.clone());
    constantCount = readShort();
    texts = new String[constantCount];
    for (int index = 1; index < constantCount; index++) {
      int tag = bytes[position++];
      int length = tag == UTF8 ? readShort() : CONSTANT_BYTES_BY_TAG[tag];
      if (tag == UTF8) {
        texts[index] = new String(bytes, position, length, UTF_8);
      } else if (tag == LONG || tag == DOUBLE) {
        index++;
      }
      position += length;
    }
    poolEnd = position;
  }

  /**
   * Renames "package/Class.method", and adds a method of the old name that calls it between two hooks. It must be an
   * instance method that takes and returns only objects, if any.
   */
  byte[] withHooks(String method) throws IOException {
    int thisClass = input.getChar(poolEnd + 2);
    skipToMethods();
    int methodsStart = position;
    String name = method.substring(method.indexOf('.') + 1);
    int start = findMethod(name, 0, "\\((L[^;]+;)*\\)(V|L.+)");
    String type = texts[input.getChar(start + 4)];
    String newName = name + "$azimuth";
    Output code = wrapperCode(method, methodConstant(thisClass, newName, type), type);
    Output wrapper = new Output().shorts(input.getChar(start), text(name), text(type), 1).attribute(text("Code"), code);

    input.putChar(start, (char) Modifier.PRIVATE).putChar(start + 2, (char) text(newName));
    input.putChar(methodsStart, (char) (input.getChar(methodsStart) + 1));
    return replaced(start, start, wrapper);
  }

  /**
   * Makes a static method of the JDK first pass its second argument to a new instance of a Consumer. The class must
   * have no branches. The JDK's classes cannot link to the agent's, so the code asks the system class loader.
   */
  byte[] withCheck(String name, Class<?> consumer) throws IOException {
    skipToMethods();
    int attribute = findMethod(name, Modifier.STATIC, "\\(L[^;]+;L.+") + 8;
    int codeStart = attribute + 14;
    if (!"Code".equals(texts[input.getChar(attribute)]) || Arrays.asList(texts).contains("StackMapTable")) {
      throw new IOException("the method has an unknown form");
    }
    int loader = constant(CLASS, text("java/lang/ClassLoader"));
    int type = constant(CLASS, text("java/util/function/Consumer"));
    int accept = constant(NAME_AND_TYPE, text("accept"), text("(Ljava/lang/Object;)V"));
    int newInstance = methodConstant(constant(CLASS, text("java/lang/Class")), "newInstance", "()Ljava/lang/Object;");
    Output code = new Output()
      .tagged(INVOKESTATIC, methodConstant(loader, "getSystemClassLoader", "()Ljava/lang/ClassLoader;"))
      .tagged(LDC_W, constant(STRING, text(consumer.getName())))
      .tagged(INVOKEVIRTUAL, methodConstant(loader, "loadClass", "(Ljava/lang/String;)Ljava/lang/Class;"))
      .tagged(INVOKEVIRTUAL, newInstance)
      .tagged(CHECKCAST, type)
      .bytes(ALOAD_1)
      .tagged(INVOKEINTERFACE, constant(INTERFACE_METHOD, type, accept))
      .bytes(2, 0);
    code.write(input.array(), codeStart, input.getInt(codeStart - 4));
    int stackMax = Math.max(2, input.getChar(attribute + 6));
    Output body = new Output()
      .shorts(stackMax, input.getChar(attribute + 8))
      .withLength(code)
      .shorts(0, 0);
    return replaced(attribute + 2, attribute + 6 + input.getInt(attribute + 2), new Output().withLength(body));
  }

  /** Returns the class file with the added constants, and with new content for a range of its bytes. */
  private byte[] replaced(int start, int end, Output content) throws IOException {
    input.putChar(POOL_COUNT_OFFSET, (char) constantCount);
    Output result = new Output();
    result.write(input.array(), 0, poolEnd);
    addedConstants.writeTo(result);
    result.write(input.array(), poolEnd, start - poolEnd);
    content.writeTo(result);
    result.write(input.array(), end, input.capacity() - end);
    return result.toByteArray();
  }

  private void skipToMethods() {
    int interfaceCount = input.getChar(poolEnd + 6);
    position = poolEnd + 8 + 2 * interfaceCount;
    for (int fields = readShort(); fields > 0; fields--) {
      skipMember();
    }
  }

  /** Takes as the kind Modifier.STATIC, or 0 for an instance method. */
  private int findMethod(String name, int kind, String typePattern) throws IOException {
    for (int methods = readShort(); methods > 0; methods--) {
      boolean isOfKind = (input.getChar(position) & (Modifier.STATIC | Modifier.ABSTRACT)) == kind;
      if (
        isOfKind &&
        texts[input.getChar(position + 2)].equals(name) &&
        texts[input.getChar(position + 4)].matches(typePattern)
      ) {
        return position;
      }
      skipMember();
    }
    throw new IOException("the class has no such method");
  }

  /** Returns the Code attribute of {@code first = before(...); try { return original(); } finally { after(); }}. */
  private Output wrapperCode(String method, int original, String type) throws IOException {
    int argumentCount = type.substring(0, type.indexOf(')') + 1).split(";").length - 1;
    int hooks = constant(CLASS, text("azimuth/search/Hooks"));
    int before = methodConstant(
      hooks,
      "before",
      "(Ljava/lang/String;Ljava/lang/Object;Ljava/lang/Object;Ljava/lang/Object;)Ljava/lang/Object;"
    );
    int after = methodConstant(hooks, "after", "(Ljava/lang/String;)V");
    int key = constant(STRING, text(method));
    Output code = new Output().tagged(LDC_W, key).bytes(ALOAD_0, argumentCount > 0 ? ALOAD_1 : ACONST_NULL);
    code.bytes(argumentCount > 1 ? ALOAD_2 : ACONST_NULL).tagged(INVOKESTATIC, before);
    if (argumentCount > 0) {
      code.tagged(CHECKCAST, constant(CLASS, text(type.substring(2, type.indexOf(';')))));
    }
    int tryStart = code.bytes(argumentCount > 0 ? ASTORE_1 : POP).size();
    for (int local = 0; local <= argumentCount; local++) {
      code.bytes(ALOAD, local);
    }
    int tryEnd = code.tagged(INVOKESPECIAL, original).size();
    int handler = code
      .tagged(LDC_W, key)
      .tagged(INVOKESTATIC, after)
      .bytes(type.endsWith("V") ? RETURN : ARETURN)
      .size();
    code.tagged(LDC_W, key).tagged(INVOKESTATIC, after).bytes(ATHROW);

    Output frames = new Output()
      .shorts(1)
      .tagged(SAME_LOCALS_1_STACK_ITEM_EXTENDED, handler)
      .tagged(ITEM_OBJECT, constant(CLASS, text("java/lang/Throwable")));
    int stackMax = argumentCount + 4;
    return new Output()
      .shorts(stackMax, argumentCount + 1)
      .withLength(code)
      .shorts(1, tryStart, tryEnd, handler, 0)
      .shorts(1)
      .attribute(text("StackMapTable"), frames);
  }

  private void skipMember() {
    position += 6;
    for (int attributes = readShort(); attributes > 0; attributes--) {
      position += 6 + input.getInt(position + 2);
    }
  }

  private int readShort() {
    position += 2;
    return input.getChar(position - 2);
  }

  private int methodConstant(int owner, String name, String type) throws IOException {
    return constant(METHOD, owner, constant(NAME_AND_TYPE, text(name), text(type)));
  }

  private int constant(int tag, int... indexes) {
    addedConstants.tagged(tag, indexes);
    return constantCount++;
  }

  private int text(String value) throws IOException {
    new DataOutputStream(addedConstants.bytes(UTF8)).writeUTF(value);
    return constantCount++;
  }

  private static final class Output extends ByteArrayOutputStream {

    Output bytes(int... values) {
      for (int value : values) {
        write(value);
      }
      return this;
    }

    Output shorts(int... values) {
      for (int value : values) {
        bytes(value >> 8, value);
      }
      return this;
    }

    Output tagged(int tag, int... operands) {
      return bytes(tag).shorts(operands);
    }

    Output withLength(Output content) throws IOException {
      content.writeTo(shorts(content.size() >> 16, content.size()));
      return this;
    }

    Output attribute(int name, Output content) throws IOException {
      return shorts(name).withLength(content);
    }
  }
}
