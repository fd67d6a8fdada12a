using System.Text.Json;
using Akka.Actor;
using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Keys;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.Aggregates.Protocol.Stamps;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Aggregates.Serialization;
using Akka.Smr.Aggregates.Shards;
using Akka.Smr.Aggregates.Shards.Keys;
using Akka.Smr.Aggregates.Shards.Stamps;
using Akka.Smr.Aggregates.Shards.Transactions;
using Akka.Smr.Calls;
using Akka.Smr.Extensibility;
using Akka.Smr.Runtime;
using Akka.Smr.StateMachines.Decisions;
using Akka.Smr.Values.Keys;
using Akka.Smr.Values.Marks;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Aggregates.Tests.Schemas;

/// <summary>Values for all hand-written codecs. Fields of the same type have different values, so that a swap is noticed.</summary>
internal sealed class CodecSamples(ActorSystem system)
{
    private const string AttemptJson = "{ 'begun': 21, 'nonce': 22 }";
    private const string HomeJson = "{ 'region': 'r', 'id': 'h' }";
    private const string TicketsJson = "[{ 'region': 'r', 'id': 'h', 'stamp': 23 }]";
    private const string ResultsJson = "[{ 'index': 24, 'reply': 'done', 'incarnation': 25, 'sequence': 26 }]";
    private const string CommitJson = $"{{ 'attempt': {AttemptJson}, 'transaction': 't', 'stamp': 27, 'tickets': {TicketsJson} }}";
    private const string LockFields =
        $"'attempt': {AttemptJson}, 'transaction': 't', 'ticket': 28, 'home': {HomeJson}, 'results': {ResultsJson}";
    private const string ChangeJson = "{ 'id': 'a', 'sequence': 29 }";
    private const string ReplyJson = "{ 'status': 1, 'attempt': {} }";
    private const string MetadataJson = "{ 'entries': [{ 'key': 'a' }, { 'key': 'user', 'value': 'ann' }] }";
    private const string FingerprintJson = "'AQAAAAIAAAAAAAAAAwAAAAAAAAA='";

    private static readonly AttemptId Attempt = new(21, 22);
    private static readonly AggregateAddress Home = new("r", "h");
    private static readonly Ticket[] Tickets = [new(Home, 23)];
    private static readonly StepResult[] Results = [new(24, Bytes("done"), new(25, 26))];
    private static readonly CommitRecord Commit = new(Attempt, "t", 27, Tickets);
    private static readonly AggregateLock Held = new(Attempt, "t", Home, 28, Results);
    private static readonly byte[] Change = new AggregateChange("a") { Sequence = 29 }.Encode();
    private static readonly TransactionReply Reply = new(ReplyStatus.Refused);
    private static readonly RequestFingerprint Fingerprint = new(1, 2, 3);
    private static readonly KeyRow Row = KeyRow.StartOf(1);
    private static readonly byte[] Body = Bytes("body");
    private static readonly Dictionary<string, string> Metadata = new() { ["user"] = "ann", ["a"] = "" };

    private readonly AggregateSerializer _serializer = new((ExtendedActorSystem)system);
    private readonly string _body = Json(UserPayload.Encode(system.Serialization, Body, PayloadUse.Request, PayloadFormatVersion.Second));

    public List<CodecSample> All =>
        [.. Requests(), .. Steps(), .. Outcomes(), .. Decisions(), .. Changes(), .. Records(), .. Keys(), .. Stamps(), Transfer()];

    private CodecSample MarkedTimer()
    {
        var timer = new AggregateTimer("a", new Sell(Seats: 2), "k", IsPeriodic: false);
        var message = UserPayload.Encode(system.Serialization, timer.Message, RulesFor.Scheduled());
        var mark = RequestMark.Of([RequestMark.IdOf(Fnv.Hash32(typeof(Sell).ToString()), Fnv.Hash32(nameof(Sell.Seats)))]);
        return CodecSample.Of<object>(
            "AggregateEnvelope", timer, Write, bytes => _serializer.FromBinary(bytes, _serializer.Manifest(timer)),
            $"'id': 'a', 'message': {Json(message)}, 'key': 'k', 'mark': {Json(mark.Bytes.ToArray())}");

        byte[] Write(object value)
        {
            using var rules = PayloadSession.Enter(RulesFor.Scheduled());
            return _serializer.ToBinary(value);
        }
    }

    private CodecSample CallHeader(object message, string fields)
    {
        var payload = UserPayload.Encode(system.Serialization, message, RulesFor.Nested());
        var content = payload[AggregateCallCodec.StartOfContent(payload)..];
        return CodecSample.Of("AggregateCallHeader", message, Write, Read, fields);

        byte[] Write(object value) => UserPayload.Encode(system.Serialization, value, RulesFor.Nested())[5..^content.Length];

        object Read(byte[] header) =>
            UserPayload.Decode(system.Serialization, (byte[])[payload[0], .. BitConverter.GetBytes(header.Length), .. header, .. content])!;
    }

    private IEnumerable<CodecSample> Requests()
    {
        yield return MarkedTimer();
        yield return Sent(
            "AggregateEnvelope", new AggregateCommand("a", Body) { Call = TypedCall.OfEffect with { PredatesRestore = true } },
            $"'id': 'a', 'message': {_body}, 'retries_exception': true, 'predates_restore': true");
        yield return Sent(
            "AggregateEnvelope", new AggregateEffectResult("a", Body, 0) { Cause = PositionSamples.Position },
            $"'id': 'a', 'message': {_body}, 'cause': {PositionSamples.Json}");
        yield return CallHeader(new AggregateCall("r", "a", Body), "'region': 'r', 'id': 'a'");
        var answer = new CommandAnswered("r", "a", Body);
        var common = $"'region': 'r', 'id': 'a', 'command': {_body}";
        yield return CallHeader(answer with { Refusal = "no" }, $"{common}, 'refusal': 'no'");
        yield return CallHeader(answer.WithoutContent("purged"), $"{common}, 'value_loss': 'purged'");
        yield return Sent(
            "AggregateEnvelope", new AggregateTimer("a", Body, "k", IsPeriodic: true),
            $"'id': 'a', 'message': {_body}, 'key': 'k', 'is_periodic': true");
        yield return Sent(
            "AggregateEnvelope", new EventSample("a", Body) { Outline = Bytes("line"), Doubts = Bytes("bits"), StartState = Bytes("init") },
            $"'id': 'a', 'message': {_body}, 'outline': 'line', 'doubts': 'bits', 'start_state': 'init'");
        yield return Sent("AggregateEnvelope", new AggregateEffect("a", Body, 1), $"'id': 'a', 'message': {_body}, 'created_at_index': 1");
        yield return Sent(
            "AggregateEnvelope", new AggregateEffect("a", Body, 0) { IsOrdered = true },
            $"'id': 'a', 'message': {_body}, 'is_ordered': true");
        yield return Sent(
            "AggregateEnvelope", new AggregateCommand("a", Body) { Call = new(new(1, 2)), Metadata = Metadata },
            $"'id': 'a', 'message': {_body}, 'metadata': {MetadataJson}, 'if_version': {{ 'incarnation': 1, 'sequence': 2 }}");
        yield return Sent(
            "AggregateEnvelope", new AggregateCommand("a", Body) { Call = new(AggregateVersion.None) },
            $"'id': 'a', 'message': {_body}, 'if_version': {{}}");
        yield return Sent(
            "AggregateEnvelope", new AggregateQuery("a", Body) { WantsVersion = true },
            $"'id': 'a', 'message': {_body}, 'wants_version': true");
        yield return CodecSample.Of(
            "AggregateEvent", new AggregateEvent("a", 1, new SerializedEvent(Body)) { Metadata = Metadata },
            value => EventCodec.Write(value, system.Serialization), bytes => EventCodec.Read(bytes, null),
            $"'aggregate_id': 'a', 'sequence': 1, 'event': 'body', 'metadata': {MetadataJson}");
        yield return CodecSample.Of(
            "AggregateEvent",
            new AggregateEvent("a", 1, new SerializedEvent(Body))
            {
                At = new(2, TimeSpan.Zero),
                Tags = ["x", "y"],
                IsLast = true,
                Follows = [new(3, 4)],
                TransactionId = "t",
                Stamp = 5,
                MissingBefore = 6,
            },
            value => EventCodec.Write(value, system.Serialization), bytes => EventCodec.Read(bytes, null),
            """
            'aggregate_id': 'a', 'sequence': 1, 'event': 'body', 'utc_ticks': 2, 'tags': ['x', 'y'], 'is_last': true,
            'follows': [{ 'shard': 3, 'offset': 4 }], 'transaction': 't', 'stamp': 5, 'missing_before': 6
            """);
        yield return CodecSample.Of(
            "ImportPart", new ImportPart(1, 9, 2, Bytes("part")), ImportEventsCodec.Write, ImportEventsCodec.ReadPart,
            "'hash': 1, 'length': 9, 'offset': 2, 'bytes': 'part'");
        yield return CodecSample.Of(
            "ImportEvents",
            new ImportEvents(1, [new(Body, 2), new(new EventGroup([Body]), 3)])
            {
                Snapshot = Body,
                IsComplete = true,
                SnapshotId = 4,
                RefusesTimers = true,
            },
            value => ImportEventsCodec.Write(value, system.Serialization), bytes => ImportEventsCodec.Read(bytes, system.Serialization),
            $$"""
            'after': 1, 'events': [{ 'event': {{_body}}, 'utc_ticks': 2 }, { 'parts': [{{_body}}], 'utc_ticks': 3, 'is_group': true }],
            'snapshot': {{_body}}, 'is_complete': true, 'starts_no_scheduled_work': true, 'snapshot_id': 4, 'refuses_timers': true
            """);
    }

    private IEnumerable<CodecSample> Steps()
    {
        Participant[] participants = [new("a", [new Step(7, StepKind.Query, Body, new(8, 9))])];
        var json = $$"""[{ 'id': 'a', 'steps': [{ 'index': 7, 'kind': 1, 'message': {{_body}}, 'incarnation': 8, 'sequence': 9 }] }]""";
        yield return OfTransaction(
            new PrepareSteps(participants, Home, new TimeSpan(1)) { Transaction = "t", Wait = new TimeSpan(2), Content = Fingerprint },
            $"""
            'participants': {json}, 'home': {HomeJson}, 'resolve_after_ticks': 1, 'transaction': 't', 'wait_ticks': 2,
            'content': {FingerprintJson}
            """);
        yield return OfTransaction(
            new CommitSteps(participants) { Tickets = Tickets, Results = Results, Stamp = 1, Fingerprint = -2 },
            $"'participants': {json}, 'tickets': {TicketsJson}, 'results': {ResultsJson}, 'stamp': 1, 'fingerprint': -2");
        yield return OfTransaction(new QueryAfterLock("a", Body), $"'query': {_body}");
        yield return OfTransaction(new QueryDespiteLock("a", Body) { WantsVersion = true }, $"'query': {_body}, 'wants_version': true");
        yield return OfTransaction(
            new CommitSteps([participants[0] with { Metadata = Metadata }]), $"'participants': {json}, 'metadata': {MetadataJson}");
    }

    private IEnumerable<CodecSample> Outcomes()
    {
        yield return OfTransaction(new RecordOutcome("a", Reply), $"'outcome': {ReplyJson}");
        yield return Sent("TransactionReply", Reply with { Cause = Body }, "'status': 1, 'attempt': {}, 'cause': 'body'");
        yield return OfTransaction(new ForgetCommits([("a", Attempt)]), "'commits': [{ 'begun': 21, 'nonce': 22, 'home': 'a' }]");
        yield return OfTransaction(
            new FinishLock("a", 1, IsCommitted: true) { Dependencies = [new("g", 2)] },
            "'ticket': 1, 'is_committed_or_of_lock': true, 'dependencies': [{ 'group': 'g', 'stamp': 2 }]");
        yield return Sent(
            "TransactionReply",
            new TransactionReply(ReplyStatus.Conflict)
            {
                Attempt = Attempt,
                Stamp = 4,
                Shard = 5,
                Results = Results,
                HasChanges = true,
                Tickets = Tickets,
                Step = 6,
                Detail = "d",
                Fence = 7,
                Fingerprint = -8,
                Verdict = KeyVerdict.Stale,
                Content = Fingerprint,
            },
            $"""
            'status': 2, 'attempt': {AttemptJson}, 'stamp': 4, 'shard': 5, 'results': {ResultsJson}, 'has_changes': true,
            'tickets': {TicketsJson}, 'step': 6, 'detail': 'd', 'fence': 7, 'fingerprint': -8, 'verdict': 3, 'content': {FingerprintJson}
            """);
    }

    private static IEnumerable<CodecSample> Decisions()
    {
        yield return CodecSample.Of(
            "Decision",
            new LoggedDecision
            {
                At = new(new(9), new(2)),
                Base = new(3),
                ClusterTimeTicks = 4,
                UtcTicks = 5,
                Seed = 6,
                Trigger = new(Bytes("name"), "k", new(7, 8)),
                HasFailed = true,
                Reply = Bytes("done"),
                Change = Body,
                Cause = Bytes("kind"),
                Runtime = 12,
            },
            value => value.Encode(), bytes => LoggedDecision.Decode(bytes),
            """
            'index': 9, 'term': 2, 'base': 3, 'cluster_ticks': 4, 'utc_ticks': 5, 'seed': 6, 'session': 'name', 'timer': 'k',
            'effect_index': 7, 'effect_ordinal': 8, 'has_failed': true, 'reply': 'done', 'change': 'body', 'cause': 'kind', 'runtime': 12
            """);

        var state = new DecisionState();
        state.Switch(new(1));
        state.Invalidate(new(2));
        state.AddPart([DecisionParts.First, .. Body]);
        yield return new CodecSample("DecisionState", state.Save(), Reload, "'switched_at': 1, 'invalidated_at': 2, 'parts': 'body'");

        static byte[] Reload(byte[] saved)
        {
            var loaded = new DecisionState();
            loaded.Load(saved);
            return loaded.Save();
        }
    }

    private static IEnumerable<CodecSample> Changes()
    {
        yield return CodecSample.Of(
            "AggregateChange",
            new AggregateChange("a")
            {
                FiredTimer = "f",
                AnswersEffect = true,
                Sequence = 3,
                CreatedAtIndex = 4,
                Events = { Body },
                Timers = { new("k", Bytes("tick"), 5, 6) },
                Effects = { Bytes("mail") },
                IsEnd = true,
                TimerAnswers = Bytes("true"),
                Import = AggregateChange.ImportStage.Complete,
                StartState = Bytes("init"),
                Hashes = new((1, 0), 7, (0, 9), new byte[] { 1 }) { Doubts = new byte[] { 2 } },
                SnapshotId = 14,
                UnstartedTimers = ["u"],
                Fork = 10,
                Unpublished = 11,
                EventHash = 15,
                IsForEnded = true,
                IsRepeatedErasure = true,
            },
            value => value.Encode(), bytes => AggregateChange.Decode(bytes),
            """
            'id': 'a', 'fired_timer': 'f', 'answers_effect': true, 'sequence': 3, 'created_at_index': 4, 'events': ['body'],
            'timers': [{ 'key': 'k', 'command': 'tick', 'delay_ticks': 5, 'interval_ticks': 6 }], 'effects': ['mail'], 'is_end': true,
            'fingerprint': 4294967296, 'timer_answers': 'true', 'import': 2, 'start_state': 'init', 'summary': 7,
            'full_fingerprint': 9, 'fork': 10, 'unpublished': 11, 'outline': 'AQ==', 'doubts': 'Ag==',
            'snapshot_id': 14, 'unstarted_timers': ['u'], 'event_hash': 15, 'is_for_ended': true, 'is_repeated_erasure': true
            """);

        var locked = new PartChange("a") { Steps = { (4, Change) }, Lock = Held, ResolveAfter = new TimeSpan(5) };
        var unlocked = new PartChange("b") { Unlocks = true, CommittedAt = 6, Commit = Commit, Forgotten = [Attempt] };
        yield return CodecSample.Of(
            "TransactionChange",
            new TransactionChange { Stamp = 1, Fence = 2, Dependencies = [new("g", 3)], Transaction = "t", Parts = { locked, unlocked } },
            value => value.Encode(), bytes => TransactionChange.Decode(bytes),
            $$"""
            'marker': 127, 'stamp': 1, 'fence': 2, 'dependencies': [{ 'group': 'g', 'stamp': 3 }], 'transaction': 't', 'parts': [
                { 'id': 'a', 'steps': [{ 'step': 4, 'change': {{ChangeJson}} }], 'lock': { {{LockFields}} }, 'resolve_after_ticks': 5 },
                { 'id': 'b', 'unlocks': true, 'committed_at': 6, 'commit': {{CommitJson}}, 'forgotten': [{{AttemptJson}}] }]
            """);
    }

    private IEnumerable<CodecSample> Records()
    {
        var codec = new AggregateRecordCodec(system.Serialization, new AggregateDefinition(typeof(byte[]), null));
        var state = Json(UserPayload.MarkAsState(system.Serialization, EntityMessages.Encode(system.Serialization, Body)));
        var metadata = new AggregateMetadata(3, -4, ["k"]) { LastImported = 5, IsImporting = true, Fork = 6 };
        metadata = metadata with { Unpublished = 7, SnapshotId = 9, UnstartedTimers = ["u"], EventHash = 10 };
        var staged = new AggregateRecord(8, default, Body);
        yield return CodecSample.Of(
            "AggregateRecord",
            new AggregateRecord(2, metadata, Body) { Transactions = new(Held with { Changes = [Change], Staged = staged }, [Commit]) },
            codec.Write, bytes => codec.Read(bytes) with { Bytes = null },
            $$"""
            'sequence': 2, 'created_at_index': 3, 'pending_effects': -4, 'timers': ['k'], 'state': {{state}}, 'last_imported': 5,
            'is_importing': true, 'fork': 6, 'unpublished': 7, 'snapshot_id': 9, 'unstarted_timers': ['u'], 'event_hash': 10,
            'transactions': { 'commits': [{{CommitJson}}],
                'lock': { {{LockFields}}, 'changes': [{{ChangeJson}}], 'staged': { 'sequence': 8, 'state': {{state}} } } }
            """);

        // Reading such a record would upgrade it.
        yield return new CodecSample(
            "AggregateRecord", AggregateRecordCodec.MarkAsPreviousVersion([]),
            bytes => AggregateRecordCodec.MayBeOfPreviousVersion(bytes) ? bytes : [], "'of_version_before': true");
    }

    private IEnumerable<CodecSample> Keys()
    {
        var key = new RequestKey(1, Fingerprint)
        {
            Owner = "o",
            Session = "s",
            Number = 2,
            ClaimedAt = 3,
            WasClaimed = true,
            Subjects = [4, 5],
            SessionHash = 6,
            NumberId = 7,
            KeyIds = [8, 9],
            NeedsMark = true,
            Issuer = new(10) { PinsKey = true },
        };
        var json = $$"""
            { 'id': {{Id(1)}}, 'fingerprint': {{FingerprintJson}}, 'owner': 'o', 'session': 's', 'number': 2, 'claimed_at': 3,
              'was_claimed': true, 'subjects': [4, 5], 'session_hash': {{Id(6)}}, 'number_id': {{Id(7)}},
              'key_ids': [{{Id(8)}}, {{Id(9)}}], 'needs_mark': true, 'issuer': 10, 'pins_key': true }
            """;
        yield return Sent(
            "AggregateEnvelope", new AggregateCommand("a", Body) { Key = key }, $"'id': 'a', 'message': {_body}, 'request_key': {json}");
        yield return Sent(
            "AggregateEnvelope", new AggregateCommand("a", Body) { RouteIndex = 7 }, $"'id': 'a', 'message': {_body}, 'route_index': 7");
        var head = UserPayload.HeadFor(AggregateSerializer.Id, AggregateSerializer.Timer);
        yield return CodecSample.Of(
            "AggregateEnvelope",
            new FailedWorkCodec { Id = "a", Message = Body, Key = "k", Attempts = 2, MessageType = "T", Failure = "f", FailedAtTicks = 3 },
            value => value.Write()[head.Length..], bytes => FailedWorkCodec.Read((byte[])[.. head, .. bytes]),
            "'id': 'a', 'message': 'body', 'key': 'k', 'attempts': 2, 'message_type': 'T', 'failure': 'f', 'failed_at': 3");
        yield return OfTransaction(new ClaimKey("a", Home) { Key = key }, $"'home': {HomeJson}, 'key': {json}");
        yield return CodecSample.Of(
            "KeyChange", new KeyChange([Row], 2, 3, Body) { HasOnlyNewKeys = true },
            value => value.Encode(), bytes => KeyChange.Decode(bytes),
            $"""
            'marker': 126, 'rows': [{Json(Row.Bytes)}], 'cluster_time_ticks': 2, 'swept_slice': 3, 'change': 'body',
            'has_only_new_keys': true
            """);
        yield return OfEntry(
            new KeyEntry { Home = Home, Session = 1, Number = 2, ClaimedAt = 3, Reader = 4 },
            $"'home': {HomeJson}, 'session': {Id(1)}, 'number': 2, 'claimed_at': 3, 'reader': 4");
        yield return OfEntry(
            new KeyEntry { Fingerprint = Fingerprint, Subjects = [1, 2], Outcome = TransactionReplyCodec.Write(Reply) },
            $"'fingerprint': {FingerprintJson}, 'subjects': [1, 2], 'outcome': {ReplyJson}");

        static string Id(byte value) => Json([.. new byte[RequestKey.IdBytes - 1], value]);
        static CodecSample OfEntry(KeyEntry entry, string fields) =>
            CodecSample.Of("KeyEntry", entry, value => value.Write(), bytes => KeyEntry.Read(bytes), fields);
    }

    private IEnumerable<CodecSample> Stamps()
    {
        var position = new ScanPosition(2, Bytes("last"));
        yield return Sent("StampQuery", new ReadAtStamp(1, [("a", Body)]), $"'stamp': 1, 'reads': [{{ 'id': 'a', 'message': {_body} }}]");
        yield return Sent("StampQuery", new ScanAtStamp(1, Body, position), $"'stamp': 1, 'query': {_body}, 'slice': 2, 'after': 'last'");
        yield return Sent(
            "StampPage",
            new StampPage(StampStatus.Gone, "d") { Answers = [new("a", Results[0], "no")], Next = position, EndsShard = true },
            $$"""
            'status': 3, 'detail': 'd', 'answers': [{ 'id': 'a', 'result': {{ResultsJson[1..^1]}}, 'refusal': 'no' }],
            'slice': 2, 'after': 'last', 'ends_shard': true
            """);
        yield return CodecSample.Of(
            "StampedChange", new StampedChange(1, Body) { IsForOrder = true }, value => value.Encode(),
            bytes => StampedChange.Decode(bytes), "'marker': 125, 'stamp': 1, 'change': 'body', 'is_for_order': true");
    }

    private static CodecSample Transfer()
    {
        var (batch, keys) = (JsonSerializer.Deserialize<TransferBatch>("{}")!, KeyPart.Of([Row]));
        var part = new ShardPart([("a", Body)]) { EndedImports = [new("b", 3)], HasImportGap = true };
        return CodecSample.Of(
            "TransferPayload",
            new TransferPayload(2, batch, part, Bytes("list")) { IsChecked = true, After = "x", Next = "y", Keys = keys },
            value => value.Write(), TransferPayload.Read,
            $$"""
            'version': 2, 'batch': {{Json(JsonSerializer.SerializeToUtf8Bytes(batch))}}, 'sessions': 'list', 'is_checked': true,
            'aggregates': { 'aggregates': [{ 'id': 'a', 'record': 'body' }], 'ended_imports': [{ 'id': 'b', 'sequence': 3 }],
                'has_import_gap': true },
            'after': 'x', 'next': 'y', 'keys': {{Json(keys.Write())}}
            """);
    }

    private CodecSample OfTransaction(TransactionMessage message, string fields) =>
        Sent("TransactionMessage", message with { Attempt = Attempt }, $"'id': 'a', 'attempt': {AttemptJson}, {fields}");

    private CodecSample Sent(string message, object value, string fields) =>
        CodecSample.Of(message, value, _serializer.ToBinary, bytes => _serializer.FromBinary(bytes, _serializer.Manifest(value)), fields);

    // Any four letters are valid Base64, so these bytes have the same spelling in JSON.
    private static byte[] Bytes(string word) => Convert.FromBase64String(word);

    private static string Json(byte[] bytes) => $"'{Convert.ToBase64String(bytes)}'";

    internal sealed record Sell(int Seats);
}
