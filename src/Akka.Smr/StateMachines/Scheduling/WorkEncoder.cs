using Akka.Smr.Fidelity;
using Akka.Smr.Raft.Log;
using Akka.Smr.Values.Canonical;
using Akka.Smr.Values.Json;
using Akka.Smr.Values.Losses;
using Akka.Smr.Values.Marks;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.StateMachines.Scheduling;

/// <summary>Serializes the timer messages, effects and events of the current command, and checks that they can be read back.</summary>
internal sealed class WorkEncoder
{
    // The sorted forms of the current command's payloads, by the identity of those.
    private readonly Dictionary<ReadOnlyMemory<byte>, byte[]> _sorted = [];
    private Akka.Serialization.Serialization? _serialization;
    private PayloadFormatVersion _formatVersion;
    private EntryKind _kind;

    // Reads back what the current command produces; null if its entry is not checked.
    private CommandReader? _checker;

    /// <summary>Receives the reports about timer messages, effects and events that lose content; null if they are not checked.</summary>
    public LossPolicy? Losses { get; set; }

    /// <summary>Selects the messages that are checked for loss.</summary>
    public MessageCheck Sample { get; set; } = new();

    /// <summary>True if the current command runs under <see cref="Feature.UnorderedResults"/>.</summary>
    public bool IgnoresOrder { get; set; }

    /// <summary>True if the current command stores its timers and effects with a <see cref="LoggedMark"/>.</summary>
    public bool MarksWork { get; set; }

    /// <summary>Returns the form in which a payload of the current command is hashed; null if that is the payload itself.</summary>
    public byte[]? SortedFormOf(ReadOnlyMemory<byte> payload) => _sorted.Count == 0 ? null : _sorted.GetValueOrDefault(payload);

    public void Leave()
    {
        IgnoresOrder = false;
        _sorted.Clear();
    }

    public void Enter(
        EntryKind kind, PayloadFormatVersion formatVersion, Akka.Serialization.Serialization serialization, CommandReader? checker) =>
        (_kind, _formatVersion, _serialization, _checker) = (kind, formatVersion, serialization, checker);

    /// <summary>
    /// Serializes a timer message, effect or event. These are first read long after their command was acknowledged, so a checked command
    /// reads them back now, and throws if that fails.
    /// </summary>
    public byte[] Encode(object message, string purpose, bool isCommand = false)
    {
        var bytes = Serialize(message, purpose);
        if (_checker?.ReadBackError(bytes, isCommand) is not { } error)
        {
            // Only a report: release 1.0.0 accepts the same entry, and other replicas sample other messages.
            if (Losses is not null && Sample.IsDue(message) && MessageCheck.FindLoss(_serialization!, message, bytes) is { } loss)
                Losses.ReportMessage(loss, purpose);
            if (IgnoresOrder && SortedForm.Of(_serialization!, message, bytes, PayloadUse.Request, _formatVersion) is { } sorted)
                _sorted.Add(bytes, sorted);
            return bytes;
        }

        var type = ((message as ICommandEnvelope)?.Message ?? message).GetType();
        throw Unreadable(purpose, type, error);
    }

    /// <summary>
    /// Serializes a timer message or effect with the list of its filled properties, so that code that lacks one cannot run it. The list is
    /// in no hash, because it depends on the defaults that each replica's code declares.
    /// </summary>
    public ReadOnlyMemory<byte> EncodeMarked(object message, string purpose, bool isCommand = false)
    {
        var bytes = Encode(message, purpose, isCommand);
        if (!MarksWork || MessageMarks.Of(_serialization!, message, bytes) is not { IsNone: false } mark)
            return bytes;
        var marked = LoggedMark.Append(bytes, mark, int.MaxValue);
        _sorted[marked] = SortedFormOf(bytes) ?? bytes;
        return marked;
    }

    public static InvalidOperationException Unreadable(string purpose, Type type, string error) => new(
        $"The {purpose} {type} cannot be deserialized: {error.TrimEnd('.')}. Keep its content in public properties, "
        + $"or bind a serializer that can read it. {ConverterAdvice.Text}");

    private byte[] Serialize(object message, string purpose)
    {
        try
        {
            var guard = Losses?.GuardFor(purpose, _kind) ?? LossGuard.ForReplies(_kind.IsTolerant);
            return UserPayload.Encode(_serialization!, message, RulesFor.Output(_kind, _formatVersion, guard));
        }
        catch (LossyStateException lossy)
        {
            // The command of a timer or effect has no caller to see the error.
            Losses?.Report(lossy.Loss, $"The command that produced the {purpose} has failed.");
            throw;
        }
    }
}
