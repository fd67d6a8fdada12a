using Akka.Actor;

namespace KeyValue.TestHooks;

/// <summary>The faults to inject into this node's journal.</summary>
/// <param name="FailWrites">Writes fail, and nothing is written.</param>
/// <param name="RejectWrites">Writes are rejected individually, as by a journal that cannot serialize an event.</param>
/// <param name="Hang">Writes are acknowledged only after this fault is cleared. They may be stored before that.</param>
/// <param name="DelayMs">Writes are acknowledged after this delay, in milliseconds.</param>
/// <param name="FailRecovery">Replays fail.</param>
internal sealed record Faults(
    bool FailWrites = false, bool RejectWrites = false, bool Hang = false, int DelayMs = 0, bool FailRecovery = false);

/// <summary>An actor system extension that holds the currently injected faults.</summary>
internal sealed class JournalFaults : IExtension
{
    private volatile Faults _current = new();
    private volatile TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The active faults.</summary>
    public Faults Current => _current;

    /// <summary>Completes when the faults are next replaced.</summary>
    public Task Changed => _changed.Task;

    public static JournalFaults Get(ActorSystem system) => system.WithExtension<JournalFaults, JournalFaultsProvider>();

    /// <summary>Replaces the active faults.</summary>
    public void Set(Faults faults)
    {
        // The order matters: a caller that reads the task and then the faults must not miss a change.
        _current = faults;
        var previous = _changed;
        _changed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        previous.SetResult();
    }
}

/// <summary>Creates the <see cref="JournalFaults"/> of an actor system.</summary>
internal sealed class JournalFaultsProvider : ExtensionIdProvider<JournalFaults>
{
    public override JournalFaults CreateExtension(ExtendedActorSystem system) => new();
}
