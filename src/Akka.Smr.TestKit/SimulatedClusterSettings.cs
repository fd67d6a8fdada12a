using Akka.Actor;
using Akka.Configuration;

namespace Akka.Smr.TestKit;

/// <summary>The settings of a <see cref="SimulatedCluster"/>.</summary>
public sealed record SimulatedClusterSettings
{
    /// <summary>The number of nodes, from 1 to 9. Three tolerate the loss of one node, and five the loss of two.</summary>
    public int Nodes { get; init; } = 3;

    /// <summary>The first seed to run. The others are the consecutive numbers after it.</summary>
    public ulong FirstSeed { get; init; } = 1;

    /// <summary>Creates the state machine if its constructor has arguments; null otherwise.</summary>
    public Props? StateMachine { get; init; }

    /// <summary>
    /// Creates the actor that executes the state machine's side effects, as passed to <c>Smr.Start</c>; null for none. To keep runs
    /// reproducible, it must do no I/O. Let it simulate the production service, including its failures.
    /// </summary>
    public Props? Effects { get; init; }

    /// <summary>
    /// Additional configuration for the nodes, as in production: serializers, or group settings under <c>akka.smr.group</c>.
    /// </summary>
    public Config? Config { get; init; }

    /// <summary>
    /// The releases that the nemesis deploys after the first one, in order; see <see cref="Troubles.Deployments"/>. It also rolls a release
    /// back, unless that release has a new state machine version.
    /// </summary>
    public IReadOnlyList<SimulatedRelease> Releases { get; init; } = [];

    /// <summary>
    /// The model that specifies the expected replies. If null, an unreplicated copy of the state machine is the model: the cluster must
    /// reply as a single node would.
    /// </summary>
    public StateMachineModel? Model { get; init; }
}
