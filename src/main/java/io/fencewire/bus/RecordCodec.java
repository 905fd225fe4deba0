package io.fencewire.bus;

import io.fencewire.bus.message.BusRecord;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.Outcome;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Frame;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.protocol.wire.VerdictMask;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.protocol.wire.WireMessage;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Encodes records for another JVM: a version byte, the record's name, and its components in order.
 * Their types determine the encoding, so a new record needs no code here.
 *
 * <p>The JVMs of a node support rolling upgrades. Components may be added at the end of a record:
 * an older reader skips them, and a newer one takes null, zero or empty for missing ones. Any other
 * change is a new version, which an older reader refuses.
 */
final class RecordCodec {
  /** The only version that is read. */
  static final int VERSION = 4;

  /** What a constant means that only a newer version has; any other unknown one is refused. */
  private static final Map<Class<?>, Enum<?>> UNKNOWN =
      Map.of(Outcome.class, Outcome.UNKNOWN, CloseReason.class, CloseReason.NO_REASON_GIVEN);

  private static final Map<Type, Form> FORMS = new ConcurrentHashMap<>(Map.of(
      boolean.class,
      form(false, (value, out) -> out.u8((boolean) value ? 1 : 0), in -> in.flag("flag")),
      int.class,
      form(0, (value, out) -> out.u32((int) value), in -> (int) in.u32("number")),
      long.class,
      form(0L, (value, out) -> out.u64((long) value), in -> in.u64("number")),
      Long.class,
      form(null, (value, out) -> out.u64((long) value), in -> in.u64("number")),
      String.class,
      form("", RecordCodec::writeText, RecordCodec::readText),
      Bytes.class,
      form(
          Bytes.EMPTY,
          (value, out) -> out.u32(((Bytes) value).size()).bytes((Bytes) value),
          in -> in.bytes(in.u32("length of the bytes"), "bytes")),
      PeerId.class,
      form(
          null,
          (value, out) -> out.bytes(((PeerId) value).toBytes()),
          in -> PeerId.of(in.array(PeerId.SIZE, "identity"))),
      Issuer.class,
      new IssuerForm(),
      WireMessage.class,
      form(null, (value, out) -> encodeFrame((WireMessage) value, out), RecordCodec::decodeFrame)));

  private RecordCodec() {}

  /** The bytes of a record. */
  static byte[] encode(BusRecord record) {
    ByteWriter out = new ByteWriter(256).u8(VERSION);
    formOf(BusRecord.class).write(record, out);
    return out.toArray();
  }

  /**
   * The record that these bytes begin with.
   *
   * @throws WireException if they are none that this version knows; nothing else is thrown
   */
  static BusRecord decode(byte[] bytes) throws WireException {
    ByteReader in = new ByteReader(bytes, 0, bytes.length);
    int version = in.u8("version");
    if (version != VERSION) {
      throw new WireException("unsupported bus record version " + version + "; this JVM reads"
          + " version " + VERSION + " only");
    }
    return (BusRecord) formOf(BusRecord.class).read(in);
  }

  /** All records that a sealed interface permits. */
  static Stream<Class<?>> records(Class<?> type) {
    return type.isSealed()
        ? Arrays.stream(type.getPermittedSubclasses()).flatMap(RecordCodec::records)
        : Stream.of(type);
  }

  /** How values of one type are written and read. */
  private interface Form {
    void write(Object value, ByteWriter out);

    Object read(ByteReader in) throws WireException;

    /** What stands for one that an older version has not written. */
    default @Nullable Object missing() {
      return null;
    }

    /** Writes a component that may be null. */
    default void writeOptional(@Nullable Object value, ByteWriter out) {
      out.u8(value == null ? 0 : 1);
      if (value != null) {
        write(value, out);
      }
    }

    default @Nullable Object readOptional(ByteReader in) throws WireException {
      return in.flag("presence") ? read(in) : null;
    }
  }

  /** An issuer has its own encoding, which includes its absence. */
  private static final class IssuerForm implements Form {
    @Override
    public void write(Object value, ByteWriter out) {
      writeOptional(value, out);
    }

    @Override
    public Object read(ByteReader in) throws WireException {
      Issuer issuer = Issuer.decode(in);
      if (issuer == null) {
        throw new WireException("an element is no issuer");
      }
      return issuer;
    }

    @Override
    public void writeOptional(@Nullable Object value, ByteWriter out) {
      Issuer.encode((Issuer) value, out);
    }

    @Override
    public @Nullable Object readOptional(ByteReader in) throws WireException {
      return Issuer.decode(in);
    }
  }

  private interface Writing {
    void write(Object value, ByteWriter out);
  }

  private interface Reading {
    Object read(ByteReader in) throws WireException;
  }

  private static Form form(@Nullable Object missing, Writing writing, Reading reading) {
    return new Form() {
      @Override
      public void write(Object value, ByteWriter out) {
        writing.write(value, out);
      }

      @Override
      public Object read(ByteReader in) throws WireException {
        return reading.read(in);
      }

      @Override
      public @Nullable Object missing() {
        return missing;
      }
    };
  }

  private static Form formOf(Type type) {
    Form known = FORMS.get(type);
    if (known == null) {
      known = derive(type);
      FORMS.put(type, known);
    }
    return known;
  }

  private static Form derive(Type type) {
    if (type instanceof ParameterizedType generic) {
      Type[] parts = generic.getActualTypeArguments();
      return generic.getRawType() == Map.class
          ? map(formOf(parts[0]), formOf(parts[1]))
          : list(formOf(parts[0]));
    }
    Class<?> plain = (Class<?>) type;
    if (WireMessage.class.isAssignableFrom(plain)) {
      return formOf(WireMessage.class);
    }
    if (plain.isEnum()) {
      return constant(plain);
    }
    if (plain.isSealed()) {
      return choice(plain);
    }
    if (plain.isRecord()) {
      return new RecordForm(plain);
    }
    throw new IllegalStateException("no bus encoding for " + plain);
  }

  private static Form list(Form element) {
    return form(
        List.of(),
        (value, out) -> {
          List<?> list = (List<?>) value;
          out.u32(list.size());
          list.forEach(each -> element.write(each, out));
        },
        in -> {
          int size = in.room(in.u32("size of a list"), 1, "list");
          List<Object> list = new ArrayList<>();
          for (int i = 0; i < size; i++) {
            list.add(element.read(in));
          }
          return Collections.unmodifiableList(list);
        });
  }

  private static Form map(Form key, Form value) {
    return form(
        Map.of(),
        (map, out) -> {
          out.u32(((Map<?, ?>) map).size());
          ((Map<?, ?>) map).forEach((one, other) -> {
            key.write(one, out);
            value.write(other, out);
          });
        },
        in -> {
          int size = in.room(in.u32("size of a map"), 2, "map");
          Map<Object, Object> map = new LinkedHashMap<>();
          for (int i = 0; i < size; i++) {
            map.put(key.read(in), value.read(in));
          }
          return Collections.unmodifiableMap(map);
        });
  }

  /** Encodes constants by name, because ordinals can change by accident. */
  private static Form constant(Class<?> type) {
    Map<String, Object> constants = new HashMap<>();
    for (Object constant : type.getEnumConstants()) {
      constants.put(((Enum<?>) constant).name(), constant);
    }
    return form(null, (value, out) -> writeName(((Enum<?>) value).name(), out), in -> {
      String name = readName(in);
      Object constant = constants.getOrDefault(name, UNKNOWN.get(type));
      if (constant == null) {
        throw unknown(type.getSimpleName(), name);
      }
      return constant;
    });
  }

  /** Any of the records that a sealed interface permits, with its name before it. */
  private static Form choice(Class<?> sealed) {
    Map<String, Class<?>> records = new HashMap<>();
    records(sealed).forEach(record -> records.put(nameOf(record), record));
    return form(
        null,
        (value, out) -> {
          writeName(nameOf(value.getClass()), out);
          formOf(value.getClass()).write(value, out);
        },
        in -> {
          String name = readName(in);
          Class<?> record = records.get(name);
          if (record == null) {
            throw unknown("record", name);
          }
          return formOf(record).read(in);
        });
  }

  private static String nameOf(Class<?> record) {
    Class<?> outer = record.getDeclaringClass();
    return (outer == null ? "" : outer.getSimpleName() + ".") + record.getSimpleName();
  }

  private static WireException unknown(String what, String name) {
    return new WireException("unknown " + what + " '" + name.replaceAll("[^\\w.]", "?")
        + "' in this JVM; a newer Fencewire may have sent it");
  }

  private static void writeName(String name, ByteWriter out) {
    byte[] ascii = name.getBytes(StandardCharsets.US_ASCII);
    out.u8(ascii.length).bytes(ascii);
  }

  private static String readName(ByteReader in) throws WireException {
    return new String(in.array(in.u8("length of a name"), "name"), StandardCharsets.US_ASCII);
  }

  private static void writeText(Object text, ByteWriter out) {
    byte[] utf8 = ((String) text).getBytes(StandardCharsets.UTF_8);
    out.u32(utf8.length).bytes(utf8);
  }

  private static String readText(ByteReader in) throws WireException {
    byte[] utf8 = in.array(in.u32("length of a string"), "string");
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(utf8)).toString();
    } catch (CharacterCodingException e) {
      throw new WireException("a string is not well-formed UTF-8");
    }
  }

  /** The components of a record, after their length; 1 precedes each object, 0 stands for null. */
  private static final class RecordForm implements Form {
    private final Class<?> type;
    private final Constructor<?> constructor;
    private final Method[] accessors;
    private final Form[] forms;
    private final boolean[] primitive;

    private RecordForm(Class<?> type) {
      this.type = type;
      RecordComponent[] components = type.getRecordComponents();
      this.accessors =
          Arrays.stream(components).map(RecordComponent::getAccessor).toArray(Method[]::new);
      this.forms = Arrays.stream(components)
          .map(component -> formOf(component.getGenericType()))
          .toArray(Form[]::new);
      this.primitive = new boolean[components.length];
      Class<?>[] types = new Class<?>[components.length];
      for (int i = 0; i < types.length; i++) {
        types[i] = components[i].getType();
        primitive[i] = types[i].isPrimitive();
      }
      try {
        this.constructor = type.getDeclaredConstructor(types);
      } catch (NoSuchMethodException e) {
        throw new IllegalStateException(e);
      }
    }

    @Override
    public void write(Object record, ByteWriter out) {
      int start = out.size();
      out.u32(0);
      for (int i = 0; i < forms.length; i++) {
        Object value = component(record, accessors[i]);
        if (primitive[i]) {
          forms[i].write(Objects.requireNonNull(value), out);
        } else {
          forms[i].writeOptional(value, out);
        }
      }
      out.u32At(start, out.size() - start - Integer.BYTES);
    }

    @Override
    public Object read(ByteReader in) throws WireException {
      try {
        ByteReader part = in.part(in.u32("length"), "record");
        @Nullable Object[] values = new Object[forms.length];
        for (int i = 0; i < forms.length; i++) {
          if (part.remaining() == 0) {
            values[i] = forms[i].missing();
          } else {
            values[i] = primitive[i] ? forms[i].read(part) : forms[i].readOptional(part);
          }
        }
        return constructor.newInstance(values);
      } catch (WireException | InvocationTargetException e) {
        // what the record itself refuses can't have been meant either
        Throwable why = e.getCause() == null ? e : e.getCause();
        throw new WireException("invalid " + type.getSimpleName() + ": " + why.getMessage());
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException(e);
      }
    }

    private static @Nullable Object component(Object record, Method accessor) {
      try {
        return accessor.invoke(record);
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException(e);
      }
    }
  }

  /** The verdicts on a batch hold for all JVMs of the node. */
  private static void encodeFrame(WireMessage message, ByteWriter out) {
    Frame.encode(message, out);
    if (message instanceof Batch batch) {
      batch.verdicts().encode(out);
    }
  }

  private static WireMessage decodeFrame(ByteReader in) throws WireException {
    WireMessage message = Frame.decode(in);
    return message instanceof Batch batch ? batch.withVerdicts(VerdictMask.decode(in)) : message;
  }
}
