using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit.Determinism;

namespace Akka.Smr.TestKit;

/// <summary>
/// Checks that a state machine depends only on its commands, as replication requires. The same commands run on several copies: at different
/// times, under another culture, in another process with different hash codes and another time zone, and with the state saved and restored
/// in between. Replies and states must be equal after each command.
/// It also fails if a command, event, timer message, effect or state differs from its own deserialized copy.
/// The check finds only what the commands expose, so pass commands that use all of the state.
/// </summary>
/// <example>
/// <code>
/// DeterminismCheck.Of&lt;Account&gt;(new Deposit(10), new Withdraw(3), new GetBalance());
/// </code>
/// </example>
/// <remarks>
/// Replies must be equal apart from the order of hashed sets and dictionaries, as replicas compare them. In states, the order within all
/// collections is ignored, because it may be that of a set. The check detects clocks with a resolution of one second or finer, and time
/// zones, but not values that change once a day.
/// </remarks>
public static class DeterminismCheck
{
    /// <summary>Runs commands and queries on several copies of a state machine and compares the results.</summary>
    /// <typeparam name="TMachine">The state machine, which must have a parameterless constructor.</typeparam>
    /// <param name="commands">The commands and queries, in order. A failure counts as a reply like any other.</param>
    /// <exception cref="DeterminismException">Two copies differ.</exception>
    /// <exception cref="ArgumentException">There are no commands, or the state machine has no handler for one of them.</exception>
    public static void Of<TMachine>(params IEnumerable<object> commands)
        where TMachine : StateMachineBase =>
        Of(Props.Create<TMachine>(), commands);

    /// <summary>Like <see cref="Of{TMachine}"/>, for a state machine whose constructor has arguments.</summary>
    /// <param name="stateMachine">Creates the state machine. The arguments must be serializable like the content of a message.</param>
    /// <param name="commands">The commands and queries, in order.</param>
    /// <param name="config">The serializers that are bound to the state machine's messages, and its group's size limit.</param>
    /// <exception cref="DeterminismException">Two copies differ.</exception>
    /// <exception cref="ArgumentException">There are no commands, or the state machine has no handler for one of them.</exception>
    public static void Of(Props stateMachine, IEnumerable<object> commands, Config? config = null)
    {
        ArgumentNullException.ThrowIfNull(stateMachine);
        ArgumentNullException.ThrowIfNull(commands);
        var given = commands.ToArray();
        if (given.Length == 0)
            throw new ArgumentException($"Cannot check {stateMachine.Type.Name} without commands. Pass at least one.", nameof(commands));
        SimulatedWorld.Run(() => new Comparison(stateMachine, given, config).Run());
    }
}
