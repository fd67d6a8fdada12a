using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Runtime.Protobuf;

namespace Akka.Smr.StateMachines.Decisions;

/// <summary>A decision as it is logged, in protocol buffers. See <c>Decision</c> in <c>decisions.proto</c>.</summary>
internal readonly record struct LoggedDecision
{
    private const int ExpectedHeaderBytes = 96;

    public EntryId At { get; init; }

    public LogIndex Base { get; init; }

    public long ClusterTimeTicks { get; init; }

    public long UtcTicks { get; init; }

    public ulong Seed { get; init; }

    public DecisionTrigger Trigger { get; init; }

    public bool HasFailed { get; init; }

    public ReadOnlyMemory<byte> Reply { get; init; }

    public ReadOnlyMemory<byte> Change { get; init; }

    /// <summary>The <see cref="FailureCause"/> of a decision that has failed.</summary>
    public byte[]? Cause { get; init; }

    /// <summary>The leader's major version of .NET; zero if it is not recorded. See <see cref="LoggedRuntimes"/>.</summary>
    public int Runtime { get; init; }

    /// <summary>The outcome for the caller and the session.</summary>
    public Outcome Outcome => new(HasFailed ? ReplyKind.Failed : ReplyKind.Done, At, Reply) { Cause = Cause };

    /// <summary>Returns this decision as a failure that the handler has not intended.</summary>
    public LoggedDecision Failed(string reason) => Failed(reason, FailureCause.Threw);

    /// <summary>Returns this decision as a failure.</summary>
    public LoggedDecision Failed(string reason, byte[]? cause) =>
        this with { HasFailed = true, Reply = CommandRunner.TextOutcome(ReplyKind.Failed, At, reason).Payload, Cause = cause };

    public byte[] Encode() => EncodeAfter([]);

    /// <summary>Returns the given bytes, followed by the encoded decision.</summary>
    public byte[] EncodeAfter(ReadOnlySpan<byte> prefix)
    {
        var writer = new ProtoWriter(ExpectedHeaderBytes + Trigger.Session.Length + Reply.Length + Change.Length);
        writer.Int64(1, At.Index.Value);
        writer.Int64(2, At.Term.Value);
        writer.Int64(3, Base.Value);
        writer.Int64(4, ClusterTimeTicks);
        writer.Fixed64(5, UtcTicks);
        writer.Fixed64(6, Seed);
        writer.Bytes(7, Trigger.Session.Span);
        writer.String(8, Trigger.Timer);
        writer.Int64(9, Trigger.Effect?.Index ?? 0);
        writer.Int64(10, Trigger.Effect?.Ordinal ?? 0);
        writer.Bool(11, HasFailed);
        writer.Bytes(12, Reply.Span);
        writer.Bytes(13, Change.Span);
        writer.Int64(14, Runtime);
        writer.Bytes(1100, Cause);
        byte[] bytes = [.. prefix, .. writer.Written];
        writer.ReleaseBuffer();
        return bytes;
    }

    public static LoggedDecision Decode(ReadOnlyMemory<byte> bytes)
    {
        var (index, term, applied, clusterTicks, utcTicks, seed) = (0L, 0L, 0L, 0L, 0L, 0UL);
        var (timer, effect, hasFailed) = ((string?)null, default(WorkId), false);
        ReadOnlyMemory<byte> session = default, reply = default, change = default;
        byte[]? cause = null;
        var runtime = 0;
        for (var reader = new ProtoReader(bytes); reader.Next();)
        {
            switch (reader.Field)
            {
                case 1:
                    index = reader.Count();
                    break;
                case 2:
                    term = reader.Count();
                    break;
                case 3:
                    applied = reader.Count();
                    break;
                case 4:
                    clusterTicks = reader.Int64();
                    break;
                case 5:
                    utcTicks = (long)reader.Fixed64();
                    break;
                case 6:
                    seed = reader.Fixed64();
                    break;
                case 7:
                    session = reader.Bytes();
                    break;
                case 8:
                    timer = reader.String();
                    break;
                case 9:
                    effect = effect with { Index = reader.Count() };
                    break;
                case 10:
                    effect = effect with { Ordinal = reader.Small(int.MaxValue) };
                    break;
                case 11:
                    hasFailed = reader.Bool();
                    break;
                case 12:
                    reply = reader.Bytes();
                    break;
                case 13:
                    change = reader.Bytes();
                    break;
                case 14:
                    runtime = reader.Small(int.MaxValue);
                    break;
                case 1100:
                    cause = reader.Bytes().ToArray();
                    break;
            }
        }

        return new LoggedDecision
        {
            At = new EntryId(new LogIndex(index), new Term(term)),
            Base = new LogIndex(applied),
            ClusterTimeTicks = clusterTicks,
            UtcTicks = utcTicks,
            Seed = seed,
            Trigger = new DecisionTrigger(session, timer, effect.Index > 0 ? effect : null),
            HasFailed = hasFailed,
            Reply = reply,
            Change = change,
            Cause = cause,
            Runtime = runtime,
        };
    }
}

/// <summary>The source of a decided command, which is consumed when the decision is applied. At most one member is set.</summary>
/// <param name="Session">The encoded session command without its body.</param>
/// <param name="Timer">The key of the timer.</param>
/// <param name="Effect">The effect of which the command is the result.</param>
internal readonly record struct DecisionTrigger(ReadOnlyMemory<byte> Session = default, string? Timer = null, WorkId? Effect = null);
