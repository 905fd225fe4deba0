package io.fencewire.service.history;

import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.bus.message.SyncMessage;
import io.fencewire.bus.message.SyncMessage.AckDetails;
import io.fencewire.bus.message.SyncMessage.AckMode;
import io.fencewire.bus.message.SyncMessage.AckQuery;
import io.fencewire.bus.message.SyncMessage.AckReply;
import io.fencewire.bus.message.SyncMessage.AckRequest;
import io.fencewire.bus.message.SyncMessage.AgedBatch;
import io.fencewire.bus.message.SyncMessage.CatalogEntry;
import io.fencewire.bus.message.SyncMessage.CatalogPage;
import io.fencewire.bus.message.SyncMessage.CatalogRequest;
import io.fencewire.bus.message.SyncMessage.CatalogSection;
import io.fencewire.bus.message.SyncMessage.ChangeNotice;
import io.fencewire.bus.message.SyncMessage.Compaction;
import io.fencewire.bus.message.SyncMessage.ContentProgress;
import io.fencewire.bus.message.SyncMessage.FailureKind;
import io.fencewire.bus.message.SyncMessage.GroupsReply;
import io.fencewire.bus.message.SyncMessage.GroupsRequest;
import io.fencewire.bus.message.SyncMessage.HolderReply;
import io.fencewire.bus.message.SyncMessage.HolderRequest;
import io.fencewire.bus.message.SyncMessage.HubStateReply;
import io.fencewire.bus.message.SyncMessage.HubStateRequest;
import io.fencewire.bus.message.SyncMessage.LogAck;
import io.fencewire.bus.message.SyncMessage.LogContent;
import io.fencewire.bus.message.SyncMessage.NoticeReceipt;
import io.fencewire.bus.message.SyncMessage.OffsetQuery;
import io.fencewire.bus.message.SyncMessage.OffsetReply;
import io.fencewire.bus.message.SyncMessage.OffsetReport;
import io.fencewire.bus.message.SyncMessage.OffsetRequest;
import io.fencewire.bus.message.SyncMessage.PullReply;
import io.fencewire.bus.message.SyncMessage.PullRequest;
import io.fencewire.bus.message.SyncMessage.SectionDigest;
import io.fencewire.bus.message.SyncMessage.SectionSkip;
import io.fencewire.bus.message.SyncMessage.StoreKind;
import io.fencewire.bus.message.SyncMessage.SyncFailure;
import io.fencewire.bus.message.SyncMessage.SyncReply;
import io.fencewire.bus.message.SyncMessage.SyncRequest;
import io.fencewire.bus.message.SyncMessage.TableName;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.TopicFilter;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.WireException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The wire format of sync requests and replies. docs/internals/protocol.md describes it. */
final class SyncCodec {
  private static final int VERSION = 1;
  private static final int CATALOG = 1;
  private static final int NOTICE = 2;
  private static final int PULL = 3;
  private static final int FRAGMENT = 4;
  private static final int FAILURE = 5;
  private static final int ACK = 6;
  private static final int OFFSETS = 8;
  private static final int HOLDERS = 9;
  private static final int GROUPS = 10;
  private static final int COPIES = 11;
  private static final int HUB_STATE = 12;

  private static final int TEXT_MAX = 4_096;

  private static final int REPLY_RANGES_MAX = 65_536;

  /** Low enough that adding a clock reading can't overflow. */
  static final long NUMBER_MAX = Long.MAX_VALUE / 2;

  private SyncCodec() {}

  /** The body of a peer's request. */
  sealed interface Call {}

  /** A request to the store with this id; 0 for any. */
  record StoreCall(long store, SyncRequest request) implements Call {}

  /** Asks for one fragment of a long reply. */
  record FragmentCall(long id, int index) implements Call {}

  /** A part of an encoded reply of {@code total} bytes. */
  record Fragment(long id, int total, Bytes bytes) {}

  static Bytes encodeCall(Call call) {
    if (call instanceof FragmentCall fragment) {
      return new Encoder(FRAGMENT).fixed(fragment.id).number(fragment.index).finish();
    }
    StoreCall to = (StoreCall) call;
    if (to.request instanceof CatalogRequest list) {
      Encoder out = new Encoder(CATALOG).fixed(to.store).fixed(list.epoch());
      TopicFilter topics = list.topics();
      out.number(list.sequence()).number(list.after()).flag(topics != null);
      if (topics != null) {
        topics.encode(out.bytes);
      }
      list.skips().forEach(skip -> out.section(skip.section()).fixed(skip.buckets()));
      return out.finish();
    }
    if (to.request instanceof PullRequest pull) {
      Encoder out = new Encoder(PULL).fixed(to.store).groups(pull.ranges());
      TableName table = pull.table();
      out.number(pull.bytesMax()).number(Math.max(0, pull.ageMax())).flag(table != null);
      return (table == null ? out : out.topic(table.topic()).text(table.name())).finish();
    }
    if (to.request instanceof HolderRequest ask) {
      Encoder out = new Encoder(HOLDERS).fixed(to.store).topic(ask.topic());
      String table = ask.table();
      (table == null ? out.flag(false) : out.flag(true).text(table)).flag(ask.mayWait());
      return out.groups(ask.lacking()).finish();
    }
    if (to.request instanceof OffsetRequest ask) {
      Encoder out = new Encoder(OFFSETS)
          .fixed(to.store)
          .topic(ask.rule())
          .text(ask.reader())
          .number(ask.logs().size());
      ask.logs().forEach(one -> out.topic(one.topic()).log(one.log()).ranges(one.gone()));
      if (ask.wantsSelectors() || ask.wantsLetters() || ask.wantsRevision()) {
        out.flag(ask.wantsSelectors()).flag(ask.wantsLetters());
      }
      return (ask.wantsRevision() ? out.flag(true) : out).finish();
    }
    if (to.request instanceof AckRequest ack) {
      return encodeAck(new Encoder(ack.wantsDetails() ? COPIES : ACK).fixed(to.store), ack);
    }
    if (to.request instanceof HubStateRequest ask) {
      Encoder out =
          new Encoder(HUB_STATE).fixed(to.store).fixed(ask.epoch()).fixed(ask.contentEpoch());
      out.number(ask.sequence()).number(ask.logs().size());
      ask.logs().forEach(out::log);
      return out.finish();
    }
    if (to.request instanceof GroupsRequest) {
      return new Encoder(GROUPS).fixed(to.store).finish();
    }
    if (to.request instanceof ChangeNotice) {
      return new Encoder(NOTICE).fixed(to.store).finish();
    }
    throw new IllegalArgumentException("no wire format for " + to.request);
  }

  private static Bytes encodeAck(Encoder out, AckRequest ack) {
    out.number(List.of(AckMode.values()).indexOf(ack.mode())).number(ack.logs().size());
    for (AckQuery one : ack.logs()) {
      out.topic(one.topic()).log(one.log()).number(one.lastBatch()).ranges(one.messages());
      if (ack.wantsDetails()) {
        out.flag(one.isNamed()).flag(one.isDelivery()).ranges(one.files());
      }
    }
    PeerId holder = ack.holder();
    if (ack.wantsDetails()) {
      out.flag(holder != null).bytes.bytes(holder == null ? new byte[0] : holder.toBytes());
    }
    return out.finish();
  }

  static Call decodeCall(Bytes body) throws WireException {
    Decoder in = new Decoder(body);
    long target = in.bytes.u64("store or reply id");
    return in.finish(
        switch (in.kind) {
          case CATALOG ->
            new StoreCall(
                target,
                new CatalogRequest(
                    in.bytes.u64("epoch"),
                    in.number("sequence"),
                    in.number("page"),
                    in.bytes.flag("filter") ? TopicFilter.decode(in.bytes) : null,
                    skips(in)));
          case OFFSETS -> new StoreCall(target, offsetRequest(in));
          case HOLDERS ->
            new StoreCall(
                target,
                new HolderRequest(
                    TopicMessage.decode(in.bytes),
                    in.bytes.flag("table") ? in.text() : null,
                    in.bytes.flag("wait"),
                    in.groups(SyncMessage.RANGES_MAX)));
          case NOTICE -> new StoreCall(target, new ChangeNotice());
          case GROUPS -> new StoreCall(target, new GroupsRequest());
          case HUB_STATE -> new StoreCall(target, hubStateRequest(in));
          case ACK, COPIES -> new StoreCall(target, ackRequest(in));
          case PULL ->
            new StoreCall(
                target,
                new PullRequest(
                    in.groups(SyncMessage.RANGES_MAX),
                    in.count("byte limit", SyncMessage.PULL_BYTES),
                    in.number("age limit", Long.MAX_VALUE),
                    in.bytes.flag("table")
                        ? new TableName(TopicMessage.decode(in.bytes), in.text())
                        : null));
          case FRAGMENT ->
            new FragmentCall(
                target,
                in.count("fragment", ReplyFragmentBuffer.count(ReplyFragmentBuffer.REPLY_MAX) - 1));
          default -> throw new WireException("unknown sync request " + in.kind);
        });
  }

  private static OffsetRequest offsetRequest(Decoder in) throws WireException {
    String rule = TopicMessage.decode(in.bytes);
    String reader = in.text();
    List<OffsetQuery> logs = new ArrayList<>();
    for (int left = in.count("logs", OffsetRequest.LOGS_MAX); left > 0; left--) {
      String topic = TopicMessage.decode(in.bytes);
      LogId log = in.log();
      logs.add(new OffsetQuery(topic, log, in.ranges(log, AckRequest.RANGES_MAX)));
    }
    return in.bytes.remaining() == 0
        ? new OffsetRequest(rule, reader, logs)
        : new OffsetRequest(
            rule,
            reader,
            logs,
            in.bytes.flag("selectors"),
            in.bytes.flag("dead letters"),
            false,
            in.bytes.remaining() > 0 && in.bytes.flag("revision"));
  }

  private static OffsetReply offsetReply(Decoder in, OffsetRequest request) throws WireException {
    List<OffsetReport> logs = new ArrayList<>();
    for (OffsetQuery asked : request.logs()) {
      LogId log = asked.log();
      logs.add(new OffsetReport(
          new Position(log, in.number("batch", NUMBER_MAX), in.number("message", NUMBER_MAX)),
          in.ranges(log, AckRequest.RANGES_MAX),
          in.ranges(log, AckRequest.RANGES_MAX)));
    }
    long deadLetters = in.number("dead letters", NUMBER_MAX);
    if (!(request.wantsSelectors() || request.wantsLetters() || request.wantsRevision())
        || in.bytes.remaining() == 0) {
      return new OffsetReply(logs, deadLetters);
    }
    List<String> selectors = null;
    if (in.bytes.flag("selectors")) {
      selectors = new ArrayList<>();
      for (int left = in.count("selectors", OffsetReply.SELECTORS_MAX); left > 0; left--) {
        selectors.add(TopicMessage.decode(in.bytes));
      }
    }
    int rangesLeft = OffsetReport.LETTER_RANGES_MAX;
    for (int i = 0; i < logs.size(); i++) {
      List<LogRange> letters = in.ranges(logs.get(i).offset().log(), rangesLeft);
      logs.set(i, logs.get(i).withLetters(letters));
      rangesLeft -= letters.size();
    }
    return new OffsetReply(
        logs,
        deadLetters,
        selectors,
        request.wantsRevision() && in.bytes.remaining() > 0
            ? in.bytes.u64("revision")
            : OffsetReply.NO_REVISION);
  }

  private static GroupsReply groupsReply(Decoder in) throws WireException {
    Map<String, String> selectors = new TreeMap<>();
    for (int left = in.count("groups", GroupsReply.GROUPS_MAX); left > 0; left--) {
      selectors.put(in.text(), TopicMessage.decode(in.bytes));
    }
    return new GroupsReply(selectors);
  }

  private static HubStateRequest hubStateRequest(Decoder in) throws WireException {
    HubStateRequest request = new HubStateRequest(
        in.bytes.u64("epoch"),
        in.bytes.u64("epoch of the content"),
        in.number("sequence", NUMBER_MAX),
        new ArrayList<>());
    for (int left = in.count("logs", HubStateRequest.LOGS_MAX); left > 0; left--) {
      request.logs().add(in.log());
    }
    return request;
  }

  private static Bytes encodeHubState(HubStateReply state) {
    Encoder out = new Encoder(HUB_STATE)
        .fixed(state.epoch())
        .number(state.sequence())
        .flag(state.hasMore())
        .number(state.logs().size());
    for (LogContent one : state.logs()) {
      out.log(one.log()).ranges(one.whole());
      out.ranges(one.pinned());
      out.ranges(one.evicted());
    }
    return out.flag(state.isDraining())
        .number(state.behindMillis())
        .text(SyncFailure.printable(state.lack()))
        .finish();
  }

  private static HubStateReply hubStateReply(Decoder in) throws WireException {
    long epoch = in.bytes.u64("epoch");
    long sequence = in.number("sequence", NUMBER_MAX);
    boolean hasMore = in.bytes.flag("more");
    List<LogContent> logs = new ArrayList<>();
    for (int left = in.count("logs", 2 * HubStateRequest.LOGS_MAX); left > 0; left--) {
      LogId log = in.log();
      logs.add(new LogContent(
          log,
          in.ranges(log, SyncMessage.PAGE_RANGES_MAX),
          in.ranges(log, SyncMessage.PAGE_RANGES_MAX),
          in.ranges(log, SyncMessage.PAGE_RANGES_MAX)));
    }
    return new HubStateReply(
        epoch,
        sequence,
        hasMore,
        logs,
        in.bytes.flag("draining"),
        in.number("delay", HubStateReply.NOT_COMPARED),
        SyncFailure.printable(in.text()));
  }

  private static HolderReply holderReply(Decoder in) throws WireException {
    Map<PeerId, Long> holders = new LinkedHashMap<>();
    for (int left = in.count("holders", HolderReply.HOLDERS_MAX); left > 0; left--) {
      long revision = in.number("revision");
      holders.put(PeerId.of(in.bytes.array(PeerId.SIZE, "holder")), revision);
    }
    return new HolderReply(holders, in.bytes.flag("pending"));
  }

  private static AckRequest ackRequest(Decoder in) throws WireException {
    AckMode mode = AckMode.values()[in.count("mode", AckMode.values().length - 1)];
    List<AckQuery> logs = new ArrayList<>();
    for (int left = in.count("logs", AckRequest.LOGS_MAX); left > 0; left--) {
      String topic = TopicMessage.decode(in.bytes);
      LogId log = in.log();
      long lastBatch = in.number("last batch", NUMBER_MAX);
      List<LogRange> messages = in.ranges(log, AckRequest.RANGES_MAX);
      boolean isNamed = in.kind == COPIES && in.bytes.flag("named");
      boolean isDelivery = in.kind == COPIES && in.bytes.flag("delivery");
      List<LogRange> files = in.kind == COPIES ? in.ranges(log, AckRequest.RANGES_MAX) : List.of();
      logs.add(new AckQuery(topic, log, lastBatch, messages, files, isNamed, isDelivery));
    }
    boolean hasHolder = in.kind == COPIES && in.bytes.flag("vouch");
    return new AckRequest(
        mode,
        logs,
        in.kind == COPIES,
        hasHolder ? PeerId.of(in.bytes.array(PeerId.SIZE, "holder")) : null);
  }

  private static AckReply ackReply(Decoder in, AckRequest request) throws WireException {
    long store = in.bytes.u64("store");
    StoreKind kind = in.bytes.flag("folder") ? StoreKind.FOLDER : StoreKind.MEMORY;
    List<LogAck> logs = new ArrayList<>();
    for (AckQuery asked : request.logs()) {
      logs.add(new LogAck(
          in.bytes.flag("retained"),
          in.bytes.flag("final"),
          in.ranges(asked.log(), AckRequest.RANGES_MAX),
          in.ranges(asked.log(), AckRequest.RANGES_MAX)));
    }
    if (in.kind == COPIES
        || (in.bytes.remaining() > 0
            && request.logs().stream().anyMatch(AckQuery::isConfirmation))) {
      for (int i = 0; i < logs.size(); i++) {
        logs.set(i, logs.get(i).retaining(in.number("first retained message", NUMBER_MAX)));
        if (in.kind == COPIES && in.bytes.flag("details")) {
          logs.set(i, logs.get(i).with(details(in, request.logs().get(i).log())));
        }
      }
    }
    return new AckReply(store, kind, logs);
  }

  private static AckDetails details(Decoder in, LogId log) throws WireException {
    return new AckDetails(
        in.ranges(log, AckRequest.RANGES_MAX),
        in.ranges(log, AckRequest.RANGES_MAX),
        in.ranges(log, AckRequest.RANGES_MAX),
        in.ranges(log, AckRequest.RANGES_MAX),
        in.ranges(log, AckRequest.RANGES_MAX),
        in.bytes.flag("full"),
        new ContentProgress(
            in.number("progress"), partBytes(in), SyncFailure.printable(in.text())));
  }

  private static Map<Long, Long> partBytes(Decoder in) throws WireException {
    Map<Long, Long> parts = new TreeMap<>();
    for (int left = in.count("parts", AckRequest.RANGES_MAX); left > 0; left--) {
      parts.put(in.number("message", NUMBER_MAX), in.number("bytes", NUMBER_MAX));
    }
    return parts;
  }

  private static Bytes encodeAck(AckReply ack) {
    boolean hasDetails = ack.logs().stream().anyMatch(one -> one.details() != null);
    Encoder out = new Encoder(hasDetails ? COPIES : ACK)
        .fixed(ack.store())
        .flag(ack.kind() == StoreKind.FOLDER);
    for (LogAck one : ack.logs()) {
      out.flag(one.keepsTopic()).flag(one.isFinal()).ranges(one.received());
      out.ranges(one.fsynced());
    }
    if (hasDetails) {
      ack.logs().forEach(one -> encodeDetails(out.number(one.retainedFrom()), one.details()));
    } else if (ack.logs().stream().anyMatch(one -> one.retainedFrom() > 0)) {
      ack.logs().forEach(one -> out.number(one.retainedFrom()));
    }
    return out.finish();
  }

  private static void encodeDetails(Encoder out, @Nullable AckDetails details) {
    out.flag(details != null);
    if (details != null) {
      List.of(
              details.content(),
              details.lackedContent(),
              details.declinedContent(),
              details.evictedContent(),
              details.handled())
          .forEach(out::ranges);
      ContentProgress progress = details.progress();
      out.flag(details.isFull())
          .number(progress.counter())
          .number(progress.partBytes().size());
      new TreeMap<>(progress.partBytes())
          .forEach((message, bytes) -> out.number(message).number(bytes));
      out.text(SyncFailure.printable(progress.problem()));
    }
  }

  static Bytes encodeReply(SyncReply reply) {
    if (reply instanceof AckReply ack) {
      return encodeAck(ack);
    }
    if (reply instanceof HubStateReply state) {
      return encodeHubState(state);
    }
    if (reply instanceof GroupsReply groups) {
      Encoder out = new Encoder(GROUPS).number(groups.selectors().size());
      new TreeMap<>(groups.selectors())
          .forEach((name, selector) -> out.text(name).topic(selector));
      return out.finish();
    }
    if (reply instanceof HolderReply found) {
      Encoder out = new Encoder(HOLDERS).number(found.holders().size());
      found.holders().forEach((peer, revision) -> out.number(revision).bytes.bytes(peer.toBytes()));
      return out.flag(found.isPending()).finish();
    }
    if (reply instanceof OffsetReply offsets) {
      Encoder out = new Encoder(OFFSETS);
      for (OffsetReport one : offsets.logs()) {
        out.number(Math.min(NUMBER_MAX, one.offset().batch()))
            .number(Math.min(NUMBER_MAX, one.offset().message()))
            .ranges(one.missed());
        out.ranges(one.gaps());
      }
      out.number(offsets.deadLetters());
      List<String> selectors = offsets.selectors();
      boolean hasRevision = offsets.revision() != OffsetReply.NO_REVISION;
      if (hasRevision
          || selectors != null
          || offsets.logs().stream().anyMatch(one -> !one.letters().isEmpty())) {
        out.flag(selectors != null);
        if (selectors != null) {
          out.number(selectors.size());
          selectors.forEach(out::topic);
        }
        offsets.logs().forEach(one -> out.ranges(one.letters()));
      }
      return (hasRevision ? out.fixed(offsets.revision()) : out).finish();
    }
    if (reply instanceof CatalogPage page) {
      Encoder out = new Encoder(CATALOG).fixed(page.store()).fixed(page.epoch());
      out.number(page.sequence()).number(page.next()).flag(page.kind() == StoreKind.FOLDER);
      out.number(page.entries().size());
      for (CatalogEntry entry : page.entries()) {
        String table = entry.table();
        out.topic(entry.topic()).log(entry.log()).number(entry.time()).flag(table != null);
        (table == null ? out : out.text(table)).number(entry.revision()).ranges(entry.ranges());
      }
      out.number(page.siblings().size());
      page.siblings().forEach(out::fixed);
      out.flag(page.isMirrored());
      for (SectionDigest digest : page.digests()) {
        out.section(digest.section()).fixed(digest.salt()).number(digest.traits());
        digest.sums().forEach(out::fixed);
      }
      return out.finish();
    }
    if (reply instanceof PullReply pull) {
      Encoder out = new Encoder(PULL).number(pull.batches().size());
      for (AgedBatch one : pull.batches()) {
        out.number(Math.max(0, Math.min(NUMBER_MAX, one.age())))
            .number(one.batch().size());
        one.batch().encode(out.bytes);
      }
      Compaction compaction = pull.compaction();
      out.groups(pull.absent()).groups(pull.omitted()).flag(compaction != null);
      if (compaction != null) {
        out.number(compaction.horizon());
        compaction.masks().forEach(mask -> out.number(mask.size()).bytes.bytes(mask));
      }
      return out.finish();
    }
    if (reply instanceof SyncFailure failure) {
      int code = switch (failure.kind()) {
        case TEMPORARY, UNREACHABLE, TOO_LONG -> 0;
        case READ_ERROR -> 1;
        case UNSUPPORTED -> 2;
        case NOT_SERVED -> 3;
        case DENIED -> 4;
      };
      return new Encoder(FAILURE)
          .number(code)
          .text(SyncFailure.printable(failure.cause()))
          .finish();
    }
    return new Encoder(NOTICE).finish();
  }

  /** Decodes the reply to a request. A reply of another kind is malformed. */
  static SyncReply decodeReply(Bytes body, SyncRequest request) throws WireException {
    Decoder in = new Decoder(body);
    if (in.kind == FAILURE) {
      FailureKind kind = switch (in.bytes.u8("failure")) {
        case 1 -> FailureKind.READ_ERROR;
        case 2 -> FailureKind.UNSUPPORTED;
        case 3 -> FailureKind.NOT_SERVED;
        case 4 -> FailureKind.DENIED;
        default -> FailureKind.TEMPORARY;
      };
      return in.finish(new SyncFailure(kind, SyncFailure.printable(in.text())));
    }
    if (in.kind == CATALOG && request instanceof CatalogRequest) {
      return in.finish(page(in));
    }
    if (in.kind == HUB_STATE && request instanceof HubStateRequest) {
      return in.finish(hubStateReply(in));
    }
    if (in.kind == GROUPS && request instanceof GroupsRequest) {
      return in.finish(groupsReply(in));
    }
    if (in.kind == HOLDERS && request instanceof HolderRequest) {
      return in.finish(holderReply(in));
    }
    if (in.kind == OFFSETS && request instanceof OffsetRequest ask) {
      return in.finish(offsetReply(in, ask));
    }
    if (in.kind == PULL && request instanceof PullRequest) {
      List<AgedBatch> batches = batches(in);
      return in.finish(new PullReply(
          batches,
          in.groups(REPLY_RANGES_MAX),
          in.groups(REPLY_RANGES_MAX),
          in.bytes.flag("compacted") ? compaction(in, batches.size()) : null));
    }
    if (request instanceof AckRequest ack
        && (in.kind == ACK || (in.kind == COPIES && ack.wantsDetails()))) {
      return in.finish(ackReply(in, ack));
    }
    if (in.kind == NOTICE && request instanceof ChangeNotice) {
      return in.finish(new NoticeReceipt());
    }
    throw new WireException("reply " + in.kind + " does not match the request");
  }

  private static CatalogPage page(Decoder in) throws WireException {
    long store = in.bytes.u64("store");
    long epoch = in.bytes.u64("epoch");
    if (store == 0 || epoch == 0) {
      throw new WireException("a store id or epoch is 0");
    }
    long sequence = in.number("sequence");
    long next = in.number("next page");
    StoreKind kind = in.bytes.flag("folder") ? StoreKind.FOLDER : StoreKind.MEMORY;
    List<CatalogEntry> entries = new ArrayList<>();
    int rangesLeft = SyncMessage.PAGE_RANGES_MAX;
    for (int left = in.count("entries", SyncMessage.PAGE_ENTRIES); left > 0; left--) {
      String topic = TopicMessage.decode(in.bytes);
      LogId log = in.log();
      entries.add(new CatalogEntry(
          topic,
          log,
          in.number("time"),
          in.bytes.flag("table") ? in.text() : null,
          in.number("revision"),
          in.ranges(log, rangesLeft)));
      rangesLeft -= entries.get(entries.size() - 1).ranges().size();
    }
    List<Long> siblings = new ArrayList<>();
    for (int left = in.count("other stores", CatalogPage.SIBLINGS_MAX); left > 0; left--) {
      siblings.add(in.bytes.u64("other store"));
    }
    return new CatalogPage(
        store,
        epoch,
        sequence,
        next,
        kind,
        entries,
        siblings,
        in.bytes.flag("mirrored"),
        digests(in));
  }

  private static List<SectionSkip> skips(Decoder in) throws WireException {
    List<SectionSkip> skips = new ArrayList<>();
    while (in.bytes.remaining() > 0 && skips.size() < SectionDigest.SECTIONS_MAX) {
      skips.add(new SectionSkip(in.section(), in.bytes.u64("buckets")));
    }
    return skips;
  }

  private static List<SectionDigest> digests(Decoder in) throws WireException {
    List<SectionDigest> digests = new ArrayList<>();
    while (in.bytes.remaining() > 0 && digests.size() < SectionDigest.SECTIONS_MAX) {
      List<Long> sums = new ArrayList<>();
      digests.add(new SectionDigest(in.section(), in.bytes.u64("salt"), in.number("traits"), sums));
      while (sums.size() < SectionDigest.BUCKETS) {
        sums.add(in.bytes.u64("sum"));
      }
    }
    return digests;
  }

  private static List<AgedBatch> batches(Decoder in) throws WireException {
    List<AgedBatch> batches = new ArrayList<>();
    Map<LogId, Long> last = new HashMap<>();
    int total = 0;
    int largest = 0;
    for (int left = in.count("batches", in.bytes.remaining()); left > 0; left--) {
      long age = in.number("age", NUMBER_MAX);
      Batch batch = Batch.decodeWithinLimit(
          in.bytes.part(in.count("batch size", in.bytes.remaining()), "batch"));
      Long previous = last.put(batch.log(), batch.number());
      if (previous != null && previous >= batch.number()) {
        throw new WireException("batch " + batch.number() + " follows batch " + previous);
      }
      total += batch.size();
      largest = Math.max(largest, batch.size());
      if (total - largest > SyncMessage.PULL_BYTES) {
        throw new WireException("the batches exceed " + SyncMessage.PULL_BYTES + " bytes");
      }
      batches.add(new AgedBatch(batch, age));
    }
    return batches;
  }

  private static Compaction compaction(Decoder in, int batches) throws WireException {
    long horizon = in.number("horizon");
    List<Bytes> masks = new ArrayList<>();
    while (masks.size() < batches) {
      masks.add(in.bytes.bytes(in.count("mask size", Batch.MESSAGES_MAX / Byte.SIZE), "mask"));
    }
    return new Compaction(horizon, masks);
  }

  static Bytes encodeFragment(Fragment fragment) {
    Encoder out = new Encoder(FRAGMENT).fixed(fragment.id).number(fragment.total);
    out.bytes.bytes(fragment.bytes);
    return out.finish();
  }

  /** Decodes the fragment with this index; null if the body is a whole reply. */
  static @Nullable Fragment decodeFragment(Bytes body, int index) throws WireException {
    Decoder in = new Decoder(body);
    if (in.kind != FRAGMENT) {
      return null;
    }
    long id = in.bytes.u64("reply id");
    int total = in.count("reply size", ReplyFragmentBuffer.REPLY_MAX);
    int size = Math.min(
        ReplyFragmentBuffer.FRAGMENT_BYTES, total - index * ReplyFragmentBuffer.FRAGMENT_BYTES);
    if (size < 1) {
      throw new WireException("a reply of " + total + " bytes has no fragment " + index);
    }
    return in.finish(new Fragment(id, total, in.bytes.bytes(size, "fragment")));
  }

  private static final class Encoder {
    private final ByteWriter bytes = new ByteWriter(64);
    private final Map<PeerId, Integer> authors = new HashMap<>();

    Encoder(int kind) {
      bytes.u8(VERSION).u8(kind);
    }

    Encoder fixed(long value) {
      bytes.u64(value);
      return this;
    }

    /** Unsigned LEB128. */
    Encoder number(long value) {
      long rest = value;
      while (rest >>> 7 != 0) {
        bytes.u8((int) rest | 0x80);
        rest >>>= 7;
      }
      bytes.u8((int) rest);
      return this;
    }

    Encoder flag(boolean value) {
      return number(value ? 1 : 0);
    }

    Encoder topic(String topic) {
      TopicMessage.encode(topic, bytes);
      return this;
    }

    Encoder text(String text) {
      byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
      number(utf8.length).bytes.bytes(utf8);
      return this;
    }

    Encoder section(CatalogSection section) {
      String table = section.table();
      topic(section.topic()).flag(table != null);
      return table == null ? this : text(table);
    }

    Encoder log(LogId log) {
      Integer known = authors.putIfAbsent(log.author(), authors.size() + 1);
      if (known == null) {
        bytes.u8(0).bytes(log.author().toBytes());
      } else {
        number(known);
      }
      return fixed(log.run());
    }

    /** Deltas: only ascending, disjoint ranges can be expressed. */
    void ranges(List<LogRange> ranges) {
      number(ranges.size());
      long next = 1;
      for (LogRange range : ranges) {
        number(range.from() - next).number(range.to() - range.from());
        next = range.to() + 1;
      }
    }

    /** Keeps the order: a pull is served from its first range on. */
    Encoder groups(List<LogRange> ranges) {
      List<List<LogRange>> groups = new ArrayList<>();
      int start = 0;
      for (int end = 1; end <= ranges.size(); end++) {
        LogRange last = ranges.get(end - 1);
        if (end == ranges.size()
            || !ranges.get(end).log().equals(last.log())
            || ranges.get(end).from() <= last.to()) {
          groups.add(ranges.subList(start, end));
          start = end;
        }
      }
      number(groups.size());
      groups.forEach(group -> log(group.get(0).log()).ranges(group));
      return this;
    }

    Bytes finish() {
      return Bytes.wrap(bytes.toArray());
    }
  }

  private static final class Decoder {
    private final ByteReader bytes;
    private final int kind;
    private final List<PeerId> authors = new ArrayList<>();

    Decoder(Bytes body) throws WireException {
      bytes = new ByteReader(body.unwrap(), 0, body.size());
      int version = bytes.u8("version");
      if (version != VERSION) {
        throw new WireException(
            "sync version " + version + " is unknown; this node has " + VERSION);
      }
      kind = bytes.u8("kind");
    }

    long number(String field) throws WireException {
      long value = 0;
      for (int shift = 0; ; shift += 7) {
        int next = bytes.u8(field);
        if (shift == 63 && next > 1) {
          throw new WireException(field + " has more than 64 bits");
        }
        value |= (next & 0x7fL) << shift;
        if (next < 0x80) {
          return value;
        }
      }
    }

    long number(String field, long max) throws WireException {
      long value = number(field);
      if (value < 0 || value > max) {
        throw new WireException(
            field + " is " + Long.toUnsignedString(value) + "; the limit is " + max);
      }
      return value;
    }

    int count(String field, int max) throws WireException {
      return (int) number(field, max);
    }

    String text() throws WireException {
      byte[] utf8 = bytes.array(count("text length", TEXT_MAX), "text");
      String text = new String(utf8, StandardCharsets.UTF_8);
      if (!Arrays.equals(utf8, text.getBytes(StandardCharsets.UTF_8))) {
        throw new WireException("a string is not UTF-8");
      }
      return text;
    }

    CatalogSection section() throws WireException {
      return new CatalogSection(TopicMessage.decode(bytes), bytes.flag("table") ? text() : null);
    }

    LogId log() throws WireException {
      int index = count("author index", authors.size());
      if (index == 0) {
        authors.add(PeerId.of(bytes.array(PeerId.SIZE, "author")));
        index = authors.size();
      }
      return new LogId(authors.get(index - 1), bytes.u64("run"));
    }

    List<LogRange> ranges(LogId log, int max) throws WireException {
      List<LogRange> ranges = new ArrayList<>();
      long next = 1;
      for (int left = count("ranges", max); left > 0; left--) {
        long from = next + number("range offset", NUMBER_MAX - next);
        long to = from + number("range length", NUMBER_MAX - from);
        ranges.add(new LogRange(log, from, to));
        next = to + 1;
      }
      return ranges;
    }

    List<LogRange> groups(int max) throws WireException {
      List<LogRange> all = new ArrayList<>();
      for (int left = count("logs", max); left > 0; left--) {
        all.addAll(ranges(log(), max - all.size()));
      }
      return all;
    }

    <T> T finish(T value) throws WireException {
      if (bytes.remaining() > 0) {
        throw new WireException(bytes.remaining() + " bytes follow the end of a sync message");
      }
      return value;
    }
  }
}
