using System.Buffers;
using Akka.Smr.StateMachines.Scheduling;
using Akka.Smr.StateMachines.Snapshots;

namespace Akka.Smr.StateMachines;

/// <summary>Everything that a state machine's constructor declares. Closed when the constructor has run.</summary>
internal sealed class MachineDefinition
{
    private bool _isClosed;

    public MachineDefinition() => Agenda = new ScheduledWork { Handlers = Handlers };

    public HandlerTable Handlers { get; } = new();

    /// <summary>Timers, and calls to the outside.</summary>
    public ScheduledWork Agenda { get; set; }

    /// <summary>The version that the class is.</summary>
    public int Version { get; private set; } = 1;

    /// <summary>The oldest version that it runs as well.</summary>
    public int Since { get; private set; } = 1;

    /// <summary>What was before it; null for the first, and for one that needs nothing from before.</summary>
    public DeclaredUpgrade? Upgrade { get; private set; }

    /// <summary>How snapshots are taken and restored.</summary>
    public DeclaredSnapshot? Snapshot { get; private set; }

    /// <summary>Writes the state in one form that is the same on every replica, or null.</summary>
    public Action<IBufferWriter<byte>>? Digest { get; private set; }

    /// <summary>
    /// Makes what the last command returned the state, for a machine whose handlers do not change the state but return another; null
    /// for one whose handlers change it, and which must be rolled back when one throws.
    /// </summary>
    public Action? Accept { get; init; }

    /// <summary>
    /// For a machine that gives parts of its state to other groups: by the bytes of a command, the reply that sends its caller elsewhere, or null for a command that
    /// belongs here. It changes nothing, and never throws.
    /// </summary>
    public Func<ReadOnlyMemory<byte>, object?>? Redirect { get; set; }

    /// <summary>What runs the machine, for one whose sessions and calls go with such parts; null until it is started.</summary>
    public EntryRunner? Runner { get; set; }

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
            throw new InvalidOperationException("Upgrade is declared by the first version, which has nothing before it: mark the class with [StateMachineVersion(2)] or higher.");
        Upgrade = upgrade;
    }

    /// <summary>Takes in what the class's attribute says.</summary>
    public void Describe(Type machine)
    {
        if (machine.GetCustomAttributes(typeof(StateMachineVersionAttribute), inherit: true) is not [StateMachineVersionAttribute said, ..])
            return;
        (Version, Since) = (said.Version, said.Since == 0 ? said.Version : said.Since);
        if (Since < 1 || Version < Since)
            throw new InvalidOperationException($"{machine} is said to be version {said.Version}, since {said.Since}: versions begin with 1, and Since is no more than the version.");
    }

    public void Declare(Action<IBufferWriter<byte>> digest)
    {
        ThrowIfClosed();
        if (Digest is not null)
            throw new InvalidOperationException("Digest is declared twice.");
        Digest = digest;
    }

    public void Close() => _isClosed = true;

    private void ThrowIfClosed()
    {
        if (_isClosed)
            throw new InvalidOperationException("Commands, queries, snapshot and digest are declared in the constructor, and nowhere else.");
    }
}
