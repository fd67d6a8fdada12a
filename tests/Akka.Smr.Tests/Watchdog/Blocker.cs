using Akka.Smr.StateMachines;
using Akka.Smr.Tests.Replicas;

namespace Akka.Smr.Tests.Watchdog;

internal sealed record BlockingCommand;

internal sealed record BlockingQuery;

/// <summary>Blocks handlers until the test opens it.</summary>
internal sealed class Gate
{
    private readonly TaskCompletionSource _opened = new();
    private Thread? _blocked;

    /// <summary>The thread that was blocked last; null if none has arrived.</summary>
    public Thread? Blocked => Volatile.Read(ref _blocked);

    public bool BlocksSnapshots { get; set; }

    public void Open() => _opened.TrySetResult();

    public T Pass<T>(T result)
    {
        Volatile.Write(ref _blocked, Thread.CurrentThread);
        _opened.Task.Wait();
        return result;
    }
}

/// <summary>A state machine that sums payments, and whose other handlers wait at a gate.</summary>
internal sealed class Blocker : StateMachineActor
{
    private long _total;

    public Blocker(Gate gate)
    {
        Command<Pay>(command => new Total(_total += command.Amount));
        Command<BlockingCommand>(_ => gate.Pass(new Total(_total)));
        Query<GetTotal>(_ => new Total(_total));
        Query<BlockingQuery>(_ => gate.Pass(new Total(-1)));
        Snapshot(() => gate.BlocksSnapshots ? gate.Pass(new Total(_total)) : new Total(_total), saved => _total = saved.Value);
    }
}

/// <summary>The next version of <see cref="Blocker"/>, whose upgrade waits at the gate.</summary>
[StateMachineVersion(2)]
internal sealed class BlockingUpgrade : StateMachineActor
{
    private long _total;

    public BlockingUpgrade(Gate gate)
    {
        Query<GetTotal>(_ => new Total(_total));
        Snapshot(() => new Total(_total), saved => _total = saved.Value);
        Upgrade<Total>(Actor.Props.Create(() => new Blocker(gate)), old => _total = gate.Pass(old.Value));
    }
}
