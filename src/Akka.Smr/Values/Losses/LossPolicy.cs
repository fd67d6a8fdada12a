using System.Collections.Concurrent;
using Akka.Serialization;
using Akka.Smr.Fidelity;
using Akka.Smr.Raft.Log;
using Akka.Smr.Values.Serializers;

namespace Akka.Smr.Values.Losses;

/// <summary>
/// Decides for one state machine whether a serialization loss blocks the operation that found it, and reports each lossy member once.
/// Until <see cref="Attach"/> is called, as in a test without a replica, every loss blocks. After that call it is thread-safe, because the
/// snapshot store verifies parts on its own thread.
/// </summary>
internal sealed class LossPolicy
{
    private readonly ConcurrentDictionary<string, bool> _reported = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<(string Purpose, bool IsTolerant), LossGuard> _guards = new();
    private LossyStateHandling _handling = LossyStateHandling.Block;
    private Action<string>? _report;
    private bool _isGroupChecked = true;
    private volatile StateLoss? _tolerated;

    /// <summary>
    /// Set by a state machine whose state may come from other groups. It returns false if that state may date from release 1.0.0.
    /// </summary>
    public Func<bool>? IsSourceChecked { get; set; }

    /// <summary>
    /// True if the state was never under release 1.0.0, which did not compare it. It is the same on all replicas, unlike the setting, so
    /// results may depend on it.
    /// </summary>
    public bool IsChecked => _isGroupChecked && IsSourceChecked?.Invoke() != false;

    /// <summary>The guard for replies that only this replica computes: those of queries and decisions.</summary>
    public LossGuard Replies => LossGuard.ForReplies(_handling == LossyStateHandling.Warn || !IsChecked);

    /// <summary>Returns the guard for the reply to a logged command.</summary>
    public LossGuard RepliesTo(EntryKind kind) => LossGuard.ForReplies(Tolerates(kind));

    /// <summary>Returns the guard for its timer messages, events or effects, which reports what it does not refuse.</summary>
    public LossGuard GuardFor(string purpose, EntryKind kind) => _guards.GetOrAdd(
        (purpose, Tolerates(kind)),
        static (key, self) => new(ComparisonRule.Output, loss => self.ReportMessage(loss, key.Purpose))
        {
            IsTolerant = key.IsTolerant,
        },
        this);

    /// <summary>Reports that a message is stored in spite of a loss.</summary>
    public void ReportMessage(StateLoss loss, string purpose) => Report(loss, $"The {purpose} is stored without this content.");

    /// <summary>Connects the policy to a replica.</summary>
    public void Attach(LossyStateHandling handling, bool isGroupChecked, Action<string> report) =>
        (_handling, _isGroupChecked, _report) = (handling, isGroupChecked, report);

    /// <summary>Returns true if the loss must block the operation.</summary>
    public bool Refuses(StateLoss loss) => _handling switch
    {
        LossyStateHandling.Auto => !loss.IsOfException && (IsChecked || !(loss.IsPrivate || loss.IsOfBoundSerializer)),
        var handling => handling == LossyStateHandling.Block,
    };

    /// <summary>Returns true if a state would be stored even if its serializer changed a public member.</summary>
    public bool ToleratesPublicLoss(Akka.Serialization.Serialization serialization, object state) =>
        _handling == LossyStateHandling.Auto
            ? !IsChecked && PayloadSerializers.For(serialization, state) is not NewtonSoftJsonSerializer
            : _handling != LossyStateHandling.Block;

    /// <summary>Reports any loss of a state that is about to be stored. Throws <see cref="LossyStateException"/> to block.</summary>
    public void Enforce(StateLoss? loss)
    {
        if (loss is null)
            return;
        ReportState(loss);
        if (Refuses(loss))
            throw new LossyStateException(loss);
        if (!loss.IsOfException)
            _tolerated = loss;
    }

    /// <summary>
    /// Like <see cref="Enforce"/>, for an optional snapshot, which every loss outside an exception blocks. That includes a loss that was
    /// tolerated earlier, because a state machine may put the bytes of that time into the snapshot, as a shard does.
    /// </summary>
    public void EnforceLossless(StateLoss? loss)
    {
        if (loss is { IsOfException: true })
        {
            Enforce(loss);
            loss = null;
        }

        if ((loss ?? _tolerated) is not { } found)
            return;
        if (Refuses(found))
            Enforce(found);
        const string Consequence = "The log is kept instead of a snapshot. Call TakeSnapshot to store the state without this content.";
        Report(found, Consequence);
        throw new LossyStateException(found with { Description = $"{found.Description} {Consequence}" });
    }

    /// <summary>Reports that the state cannot be stored without a loss.</summary>
    public void ReportState(StateLoss loss) => Report(
        loss,
        Refuses(loss)
            ? "The state stays in memory and no snapshot is taken, so the log keeps growing."
            : "The state is stored anyway, and loses this content when it is read. Set lossy-state = block to keep it in memory instead.");

    /// <summary>Reports a loss and its consequence, unless both were already reported for the same member.</summary>
    public void Report(StateLoss loss, string consequence)
    {
        if (_report is not null && _reported.TryAdd(loss.Member + consequence, true))
            _report($"{loss.Description} {consequence} {loss.Remedy}");
    }

    // The replicas of a group of 1.0.0 may differ in private content, so it must not decide the result of a command there.
    private bool Tolerates(EntryKind kind) => kind.IsTolerant || !IsChecked;
}
