using System.Buffers;
using Akka.Smr.StateMachines.Decisions;
using Akka.Smr.StateMachines.Scheduling;
using Akka.Smr.StateMachines.Schema;
using Akka.Smr.StateMachines.Tables;
using Akka.Smr.StateMachines.Watchdog;
using Akka.Smr.Values.Losses;

namespace Akka.Smr.StateMachines;

/// <summary>Everything that a state machine's constructor declares. No declarations are accepted after the constructor has run.</summary>
internal sealed class MachineDefinition
{
    private bool _isClosed;

    public MachineDefinition() => ScheduledWork = new ScheduledWork { Handlers = Handlers };

    public HandlerTable Handlers { get; } = new();

    /// <summary>The pending timers and effects.</summary>
    public ScheduledWork ScheduledWork { get; set; }

    /// <summary>The <see cref="ScheduledWork"/>, for a call by the user's code.</summary>
    public ScheduledWork WorkOfHandler
    {
        get
        {
            HandlerStep.RequireApply("use Timers, Effects or Publish");
            return ScheduledWork;
        }
    }

    /// <summary>Records the running handler for the watchdog. All versions in one actor share it.</summary>
    public HandlerWatch Watch { get; set; } = new();

    /// <summary>Decides about a state that loses content in serialization.</summary>
    public LossPolicy Losses { get; } = new();

    /// <summary>The version of the state machine class.</summary>
    public int Version { get; private set; } = 1;

    /// <summary>The oldest version that the class also implements.</summary>
    public int Since { get; private set; } = 1;

    /// <summary>The upgrade from the previous version; null for the first version, and for one that needs no earlier state.</summary>
    public DeclaredUpgrade? Upgrade { get; private set; }

    /// <summary>The declaration that takes and restores snapshots.</summary>
    public DeclaredSnapshot? Snapshot { get; private set; }

    /// <summary>Writes the state in a canonical form that is the same on every replica; null if none is declared.</summary>
    public Action<IBufferWriter<byte>>? Digest { get; private set; }

    /// <summary>
    /// Makes the state that the last command returned the current state. Set only if handlers return a new state instead of mutating it.
    /// Null if handlers mutate the state, which must then be rolled back when one throws.
    /// </summary>
    public Action? Accept { get; init; }

    /// <summary>
    /// Set by a state machine that moves parts of its state to other groups. Given a serialized command, it returns the reply that
    /// redirects the caller, or null if the command belongs to this group. It has no side effects and never throws.
    /// </summary>
    public Func<ReadOnlyMemory<byte>, object?>? Redirect { get; set; }

    /// <summary>
    /// The runner of this state machine, for one whose sessions and effects move with its parts; null until it has started.
    /// </summary>
    public EntryRunner? Runner { get; set; }

    /// <summary>Set by a state machine that can replicate decisions instead of commands.</summary>
    public ICommandDecider? Decider { get; set; }

    /// <summary>Set together with the <see cref="Decider"/>.</summary>
    public IWorkKeeper? WorkKeeper { get; set; }

    /// <summary>Adjusts the state when a group is founded from it; null if it needs no adjustment.</summary>
    public Action<Succession>? OnSuccession { get; set; }

    /// <summary>Set by a package whose state grows in memory, so that the leader can stop that in time.</summary>
    public MeasuredState? MeasuredState { get; set; }

    /// <summary>The rows on disk; null if the whole state is in memory. All versions in one actor share them.</summary>
    public TableRows? Rows { get; set; }

    /// <summary>Tells whether the state is in <see cref="Rows"/> yet; null if it always is.</summary>
    public Func<bool>? UsesRows { get; set; }

    /// <summary>The typed tables over <see cref="Rows"/>.</summary>
    public List<IDeclaredTable> Tables { get; } = [];

    public void DeclareRows()
    {
        ThrowIfClosed();
        if (Accept is null)
            throw new InvalidOperationException("A state machine that is rolled back by replay cannot have tables.");
        Rows = new TableRows();
    }

    public void Add(Handler handler)
    {
        ThrowIfClosed();
        Handlers.Add(handler);
    }

    public void Declare(DeclaredSnapshot snapshot)
    {
        ThrowIfClosed();
        if (Snapshot is not null)
            throw new InvalidOperationException("Snapshot is declared twice.");
        Snapshot = snapshot;
    }

    public void Declare(DeclaredUpgrade upgrade)
    {
        ThrowIfClosed();
        if (Upgrade is not null)
            throw new InvalidOperationException("Upgrade is declared twice.");
        if (Since == 1)
            throw new InvalidOperationException(
                "Version 1 cannot declare Upgrade, because it has no previous version: mark the class with "
                + "[StateMachineVersion(2)] or higher.");
        Upgrade = upgrade;
    }

    /// <summary>The class with the user's handlers, if that is not the state machine's own class.</summary>
    public Type? HostedType { get; set; }

    /// <summary>The instance of <see cref="HostedType"/>, if its types are stored instead of the state machine's own.</summary>
    public IHostedEntity? HostedEntity { get; set; }

    /// <summary>Tells whether the state of any such entity is stored.</summary>
    public Func<bool>? HasEntities { get; set; }

    /// <summary>Reads the versions from the class's <see cref="StateMachineVersionAttribute"/>.</summary>
    public void ReadVersionAttribute(Type machine)
    {
        if (machine.GetCustomAttributes(
            typeof(StateMachineVersionAttribute), inherit: true) is not [StateMachineVersionAttribute attribute, ..])
            return;
        (Version, Since) = (attribute.Version, attribute.Since == 0 ? attribute.Version : attribute.Since);
        if (Since < 1 || Version < Since)
            throw new InvalidOperationException(
                $"{machine} declares version {attribute.Version} and Since = {attribute.Since}. "
                + $"Versions start at 1, and Since must not exceed the version.");
    }

    public void Declare(Action<IBufferWriter<byte>> digest)
    {
        ThrowIfClosed();
        if (Digest is not null)
            throw new InvalidOperationException("Digest is declared twice.");
        Digest = digest;
    }

    public void Close() => _isClosed = true;

    public void ThrowIfClosed()
    {
        if (_isClosed)
            throw new InvalidOperationException("Commands, queries, snapshot and digest must be declared in the constructor.");
    }
}
