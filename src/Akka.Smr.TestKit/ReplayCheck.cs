using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit.StateMachines;

namespace Akka.Smr.TestKit;

/// <summary>
/// Checks the current code against a backup from production, before it is deployed. It decodes the stored state, replays the log after it,
/// and compares each command's result with the leader's recorded result.
/// No timers fire and no effects run. The check finds only the changes that affect the commands in the backup.
/// </summary>
/// <example>
/// <code>
/// ReplayCheck.Of&lt;Account&gt;("backups/accounts.backup");
/// </code>
/// </example>
public static class ReplayCheck
{
    /// <summary>Replays a backup with the current code.</summary>
    /// <typeparam name="TMachine">The state machine, which must have a parameterless constructor.</typeparam>
    /// <param name="backup">The path of a file that <see cref="SmrClient"/> has written.</param>
    /// <exception cref="ReplayException">An entry differs, the state cannot be decoded, or there was nothing to check.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    /// <exception cref="InvalidDataException">The file is not a complete backup.</exception>
    public static ReplayReport Of<TMachine>(string backup)
        where TMachine : StateMachineBase =>
        Of(Props.Create<TMachine>(), backup);

    /// <summary>Replays a backup with a state machine whose constructor has arguments, or that needs its own serializers.</summary>
    /// <param name="stateMachine">Creates the state machine.</param>
    /// <param name="backup">The path of a file that <see cref="SmrClient"/> has written.</param>
    /// <param name="config">The configuration of any serializers that are bound to the state machine's messages.</param>
    /// <inheritdoc cref="Of{TMachine}" path="/exception" />
    public static ReplayReport Of(Props stateMachine, string backup, Config? config = null) =>
        OfGroupIn(stateMachine, backup, group: "", config);

    /// <summary>Replays one group of a backup that holds several, such as that of a cluster.</summary>
    /// <param name="stateMachine">Creates the state machine.</param>
    /// <param name="backup">The path of the backup.</param>
    /// <param name="group">The group's name.</param>
    /// <param name="config">The configuration of any serializers that are bound to the state machine's messages.</param>
    /// <inheritdoc cref="Of{TMachine}" path="/exception" />
    public static ReplayReport OfGroupIn(Props stateMachine, string backup, string group, Config? config = null)
    {
        ArgumentNullException.ThrowIfNull(stateMachine);
        ArgumentNullException.ThrowIfNull(group);
        ArgumentException.ThrowIfNullOrEmpty(backup);
        return BackupReplay.ReportIn(SimulatedWorld.Run(() =>
        {
            var world = new SimulatedWorld(0);
            var system = InMemoryStateMachine.StartSystem(world, (config ?? Config.Empty).WithFallback(BackupReplay.NodeSerializers));
            var replay = system.ActorOf(BackupReplay.Props(stateMachine, backup, shard: group));
            return world.RunUntil(replay.Ask<object>("replay", Timeout.InfiniteTimeSpan), TimeSpan.FromSeconds(10));
        }));
    }
}
