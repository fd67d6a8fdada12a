using Akka.Smr.Aggregates.Protocol.Keys;
using Akka.Smr.Extensibility;
using Akka.Smr.Runtime.Protobuf;
using Akka.Smr.Values.Keys;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Aggregates.Protocol.Transactions;

/// <summary>
/// Encodes all kinds of <see cref="TransactionMessage"/> as protocol buffers. The manifest names the kind. The id is the first field, as in
/// an aggregate's envelope, so that a shard finds the slice in the same way. See <c>TransactionMessage</c> in <c>aggregates.proto</c>.
/// </summary>
internal sealed class TransactionMessageCodec
{
    /// <summary>The first character of all manifests of transactions.</summary>
    public const char ManifestPrefix = 'T';

    public const string ReplyManifest = "Ta1";

    private const int ExpectedBytes = 512;

    private readonly Akka.Serialization.Serialization _serialization;
    private readonly List<Dependency> _dependencies = [];
    private readonly List<Participant> _participants = [];
    private readonly List<Ticket> _tickets = [];
    private readonly List<StepResult> _results = [];
    private readonly List<(string Home, AttemptId Attempt)> _commits = [];
    private string _id = "";
    private string _transaction = "";
    private AttemptId _attempt;
    private AggregateAddress _home = new("", "");
    private TransactionReply? _outcome;
    private object? _query;
    private RequestKey? _key;
    private RequestFingerprint? _content;
    private IReadOnlyDictionary<string, string>? _metadata;
    private long _stamp;
    private long _ticket;
    private long _fingerprint;
    private TimeSpan _wait;
    private TimeSpan _resolveAfter;
    private bool _flag;
    private bool _wantsVersion;

    private TransactionMessageCodec(Akka.Serialization.Serialization serialization) => _serialization = serialization;

    // Manifests are stored in logs and timers. Never reuse one. A version that would ignore a key or metadata does not know their
    // manifests.
    public static string ManifestOf(TransactionMessage message) => message switch
    {
        PrepareSteps { Metadata: not null } => "Tp2",
        PrepareSteps => "Tp1",
        CommitSteps { Metadata: not null } => message.Key is null ? "Tc2" : "TC2",
        CommitSteps => message.Key is null ? "Tc1" : "TC1",
        ReadSteps => "Tr1",
        RecordOutcome => message.Key is null ? "To1" : "TO1",
        ClaimKey => "TK1",
        FinishLock => "Tf1",
        ResolveAttempt => "Ts1",
        ForgetCommits => "Tg1",
        TransactionTimer => "Tt1",
        QueryAfterLock => "Tq1",
        QueryDespiteLock => "Td1",
    };

    public static byte[] Write(TransactionMessage message, Akka.Serialization.Serialization serialization)
    {
        var writer = new ProtoWriter(ExpectedBytes);
        writer.String(1, message.Id);
        TransactionFields.Write(ref writer, 2, message.Attempt);
        writer.Fixed64(3, message.Stamp);
        TransactionFields.Write(ref writer, 4, message.Dependencies);
        writer.Int64(17, message.Fingerprint);
        message.Key?.Write(ref writer, 330);
        TransactionFields.WriteContent(ref writer, 421, message.Content);
        if (message is StepsMessage steps)
        {
            foreach (var participant in steps.Participants)
                Write(ref writer, participant, serialization);
            writer.String(6, steps.Transaction);
            writer.Int64(7, steps.Wait.Ticks);
            CallMetadata.Write(ref writer, steps.Metadata);
        }

        switch (message)
        {
            case PrepareSteps prepare:
                TransactionFields.Write(ref writer, 8, new Ticket(prepare.Home, 0));
                writer.Int64(9, prepare.ResolveAfter.Ticks);
                break;
            case CommitSteps commit:
                TransactionFields.Write(ref writer, 10, commit.Tickets);
                TransactionFields.Write(ref writer, 11, commit.Results);
                break;
            case RecordOutcome record:
                writer.Bytes(12, TransactionReplyCodec.Write(record.Outcome));
                break;
            case ClaimKey claim:
                TransactionFields.Write(ref writer, 8, new Ticket(claim.Home, 0));
                break;
            case FinishLock finish:
                writer.Fixed64(13, finish.Ticket);
                writer.Bool(14, finish.IsCommitted);
                break;
            case TransactionTimer timer:
                writer.Bool(14, timer.IsOfLock);
                break;
            case ForgetCommits forget:
                foreach (var (home, attempt) in forget.Commits)
                    TransactionFields.Write(ref writer, 15, attempt, home);
                break;
            case LockedAggregateQuery query:
                writer.Bytes(16, Encode(query.Query, serialization));
                writer.Bool(1102, query.WantsVersion);
                break;
        }

        return writer.ToArray();
    }

    /// <summary>Decodes a message or a reply; null for an unknown manifest.</summary>
    public static object? Read(byte[] bytes, string manifest, Akka.Serialization.Serialization serialization)
    {
        if (manifest == ReplyManifest)
            return TransactionReplyCodec.Read(bytes);
        var fields = new TransactionMessageCodec(serialization);
        for (var reader = new ProtoReader(bytes); reader.Next();)
            fields.ReadField(ref reader);
        if (fields.Create(manifest) is not { } message)
            return null;
        return message.Id.Length > 0 && message.Id == fields._id
            ? message with
            {
                Attempt = fields._attempt,
                Stamp = fields._stamp,
                Dependencies = fields._dependencies,
                Fingerprint = fields._fingerprint,
                Content = fields._content,
                Key = manifest is "TC1" or "TC2" or "TO1" or "TK1" ? Required(fields._key) : null,
            }
            : throw ProtoReader.Malformed("a transaction names no aggregate, or another one than its steps");
    }

    private static byte[] Encode(object message, Akka.Serialization.Serialization serialization) =>
        EntityMessages.EncodeNested(serialization, message);

    private static void Write(ref ProtoWriter writer, Participant participant, Akka.Serialization.Serialization serialization)
    {
        var outer = writer.Begin(5);
        writer.String(1, participant.Id);
        foreach (var step in participant.Steps)
        {
            var message = step.Message is null ? [] : Encode(step.Message, serialization);
            var inner = writer.Begin(2, message.Length);
            writer.Int64(1, step.Index);
            writer.Int64(2, (int)step.Kind);
            writer.Bytes(3, message);
            writer.Int64(4, step.Expected.Incarnation);
            writer.Int64(5, step.Expected.Sequence);
            writer.End(inner);
        }

        writer.End(outer);
    }

    private static T Required<T>(T? value)
        where T : class => value ?? throw ProtoReader.Malformed("a part of a transaction's message is missing");

    private TransactionMessage? Create(string manifest) => manifest switch
    {
        "Tp1" or "Tp2" => new PrepareSteps(Participants(max: 1), _home, _resolveAfter) { Transaction = _transaction, Wait = _wait },
        "Tc1" or "TC1" or "Tc2" or "TC2" => new CommitSteps(Participants(int.MaxValue))
        {
            Transaction = _transaction,
            Wait = _wait,
            Tickets = _tickets,
            Results = _results,
        },
        "Tr1" => new ReadSteps(Participants(max: 1)),
        "TK1" => new ClaimKey(_id, _home),
        "To1" or "TO1" => new RecordOutcome(_id, Required(_outcome)),
        "Tf1" => new FinishLock(_id, _ticket, _flag),
        "Ts1" => new ResolveAttempt(_id),
        "Tg1" => new ForgetCommits(Required(_commits.Count > 0 ? _commits : null)),
        "Tt1" => new TransactionTimer(_id, _flag),
        "Tq1" => new QueryAfterLock(_id, Required(_query)) { WantsVersion = _wantsVersion },
        "Td1" => new QueryDespiteLock(_id, Required(_query)) { WantsVersion = _wantsVersion },
        _ => null,
    };

    private List<Participant> Participants(int max) =>
        _participants.Count > 0 && _participants.Count <= max
        && (_participants.Count == 1 || _participants.DistinctBy(static one => one.Id).Count() == _participants.Count)
            ? _metadata is null ? _participants : _participants.ConvertAll(one => one with { Metadata = _metadata })
            : throw ProtoReader.Malformed("a transaction has a wrong list of aggregates");

    private void ReadField(ref ProtoReader reader)
    {
        switch (reader.Field)
        {
            case 1:
                _id = reader.String();
                break;
            case 2:
                _attempt = TransactionFields.ReadAttempt(reader.Message()).Attempt;
                break;
            case 3:
                _stamp = TransactionFields.ReadStamp(ref reader);
                break;
            case 4:
                _dependencies.Add(TransactionFields.ReadDependency(reader.Message()));
                break;
            case 5:
                _participants.Add(ReadParticipant(reader.Message()));
                break;
            case 6:
                _transaction = reader.String();
                break;
            case 7:
                _wait = new TimeSpan(Math.Min(reader.Count(), TransactionSettings.Limit.Ticks));
                break;
            case 8:
                _home = TransactionFields.ReadTicket(reader.Message()).Aggregate;
                break;
            case 9:
                _resolveAfter = new TimeSpan(Math.Min(reader.Count(), 2 * TransactionSettings.Limit.Ticks));
                break;
            case 10:
                _tickets.Add(TransactionFields.ReadTicket(reader.Message()));
                break;
            case 11:
                _results.Add(TransactionFields.ReadResult(reader.Message()));
                break;
            case 12:
                _outcome = TransactionReplyCodec.Read(reader.Bytes());
                break;
            case 13:
                _ticket = TransactionFields.ReadStamp(ref reader);
                break;
            case 14:
                _flag = reader.Bool();
                break;
            case 15:
                _commits.Add(TransactionFields.ReadAttempt(reader.Message()));
                break;
            case 16:
                _query = UserPayload.Decode(_serialization, reader.Bytes());
                break;
            case 17:
                _fingerprint = reader.Int64();
                break;
            case 330:
                _key = RequestKey.Read(reader.Message());
                break;
            case 421:
                _content = TransactionFields.ReadContent(reader.Bytes());
                break;
            case CallMetadata.Field:
                _metadata = CallMetadata.Read(reader.Bytes());
                break;
            case 1102:
                _wantsVersion = reader.Bool();
                break;
        }
    }

    private Participant ReadParticipant(ProtoReader reader)
    {
        var (id, steps) = ("", new List<Step>(1));
        while (reader.Next())
        {
            if (reader.Field == 1)
                id = reader.String();
            else if (reader.Field == 2)
                steps.Add(ReadStep(reader.Message()));
        }

        return id.Length > 0 && steps.Count > 0 ? new Participant(id, steps) : throw ProtoReader.Malformed("an aggregate has no steps");
    }

    private Step ReadStep(ProtoReader reader)
    {
        var (index, kind, message, expected) = (0, StepKind.Command, (object?)null, default(AggregateVersion));
        while (reader.Next())
        {
            if (reader.Field == 1)
                index = reader.Small(int.MaxValue);
            else if (reader.Field == 2)
                kind = (StepKind)reader.Small((int)StepKind.Version);
            else if (reader.Field == 3)
                message = UserPayload.Decode(_serialization, reader.Bytes());
            else if (reader.Field == 4)
                expected = expected with { Incarnation = reader.Int64() };
            else if (reader.Field == 5)
                expected = expected with { Sequence = reader.Int64() };
        }

        return new Step(index, kind, kind is StepKind.Command or StepKind.Query ? Required(message) : null, expected);
    }
}
