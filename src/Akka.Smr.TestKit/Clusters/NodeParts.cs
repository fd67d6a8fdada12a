namespace Akka.Smr.TestKit.Clusters;

/// <summary>The components that every simulated cluster has, and the run of its script.</summary>
internal abstract class NodeParts
{
    /// <summary>The virtual time limit for operations that should complete quickly.</summary>
    public static readonly TimeSpan DefaultTimeout = TimeSpan.FromMinutes(1);

    protected NodeParts(ulong seed, int nodes)
    {
        World = new SimulatedWorld(seed) { LostEffectAnswers = SimulatedWorld.UsualLostAnswers };
        Random = World.RandomOf("script");
        Timeline = new Timeline(World);
        Nodes = [.. Enumerable.Range(1, nodes).Select(static number => $"n{number}")];
    }

    public SimulatedWorld World { get; }

    public SeededRandom Random { get; }

    public Timeline Timeline { get; }

    public IReadOnlyList<string> Nodes { get; }

    public abstract NodeOperator Operator { get; }

    public abstract ClusterDeployer Deployer { get; }

    public abstract ClusterNemesis Nemesis { get; }

    /// <summary>The lines that follow a failure's message.</summary>
    public virtual string Account => "";

    /// <summary>A hint for failure messages on how to diagnose non-deterministic code.</summary>
    public abstract string Hint { get; }

    /// <summary>True while a call or an operation of a client is in progress.</summary>
    public abstract bool HasOpenCalls { get; }

    /// <summary>Starts the nodes, runs the script, and verifies the result. Returns the number of calls that were answered.</summary>
    public abstract long Run();

    public abstract void StopClients();

    /// <summary>Keeps the clients from beginning calls until <see cref="ResumeClients"/>.</summary>
    public abstract void PauseClients();

    /// <summary>Lets the clients continue after time was skipped.</summary>
    public abstract void ResumeClients();

    /// <summary>Returns the groups that run the application's code. It may run the world.</summary>
    public abstract IReadOnlyList<string> ApplicationGroups();

    public virtual void RunFor(TimeSpan duration)
    {
        World.RunFor(duration);
        ThrowIfFailed();
    }

    /// <summary>Runs until a condition is true. The text says what has gone wrong otherwise.</summary>
    public virtual void RunUntil(Func<bool> condition, TimeSpan within, string otherwise)
    {
        World.RunUntil(condition, within);
        ThrowIfFailed();
    }

    /// <summary>Throws if the replicas have diverged or an unexpected fault was recorded.</summary>
    public void ThrowIfFailed()
    {
        if (FindFailure() is { } failure)
            throw new SimulationException(failure);
    }

    /// <summary>Creates the exception for diverged replicas.</summary>
    public SimulationException DivergenceError() => new(DescribeDivergence());

    protected virtual string? FindFailure() =>
        !Deployer.IsFaultExpected && Deployer.Fault is { } fault ? $"the deployment has stopped: {fault}"
        : !Deployer.IsFaultExpected && Operator.Divergence is not null ? DescribeDivergence()
        : Operator.UnexpectedFault;

    private string DescribeDivergence() =>
        $"its replicas have diverged although they executed the same commands. {Hint} {Operator.Divergence}".TrimEnd();
}
