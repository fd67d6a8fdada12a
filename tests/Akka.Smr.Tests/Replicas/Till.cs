using Akka.Smr.StateMachines;

namespace Akka.Smr.Tests.Replicas;

internal sealed record Pay(long Amount);

internal sealed record PayAtNewLevel : IVersionedCommand
{
    Feature? IVersionedCommand.RequiredFeature => new("This command", FeatureLevels.Newest);
}

internal sealed record GetTotal;

internal sealed record Total(long Value);

internal sealed record Print(int Letters);

internal sealed record Paper(string Text);

internal sealed record Fail;

internal sealed record BlockOnGate;

/// <summary>Faults that a test injects into the <see cref="Till"/> of one replica.</summary>
internal sealed class TillFault
{
    /// <summary>An amount that only this replica adds to its replies.</summary>
    public long Drift { get; set; }

    /// <summary>If true, <see cref="Fail"/> runs out of memory on this replica.</summary>
    public bool IsOutOfMemory { get; set; }

    /// <summary>The number of further times that the constructor throws.</summary>
    public int FailingStarts { get; set; }

    /// <summary>The event that <see cref="BlockOnGate"/> waits for.</summary>
    public ManualResetEventSlim Gate { get; } = new();

    /// <summary>Set when the state machine is waiting for <see cref="Gate"/>.</summary>
    public ManualResetEventSlim Waiting { get; } = new();
}

/// <summary>A state machine that sums payments.</summary>
internal sealed class Till : StateMachineActor
{
    private long _total;

    public Till(TillFault fault)
    {
        if (fault.FailingStarts-- > 0)
            throw new InvalidOperationException("this till can't be made");
        Command<Pay>(command => new Total((_total += command.Amount) + fault.Drift));
        Command<PayAtNewLevel>(_ => new Total(_total));
        Command<Print>(command => new Paper(new string('x', command.Letters)));
        Command<Fail>(_ => fault.IsOutOfMemory ? throw new InsufficientMemoryException("no memory is left here") : new Total(_total));
        Command<BlockOnGate>(_ => Wait(fault));
        Query<GetTotal>(_ => new Total(_total));
        Snapshot(() => new Total(_total), saved => _total = saved.Value);
    }

    private static Total Wait(TillFault fault)
    {
        fault.Waiting.Set();
        fault.Gate.Wait(TimeSpan.FromSeconds(20));
        return new Total(0);
    }
}
