using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Values.Types;

namespace Akka.Smr.TestKit;

/// <summary>
/// A replicated group in a simulated world, with one node per member, configured like a real one. For other topologies, use
/// <see cref="SimulatedWorld.AddNode"/> and <c>Smr.Get(system)</c> as in production.
/// </summary>
public sealed class SimulatedGroup
{
    /// <summary>The recommended settings for every node of a group, simulated or not.</summary>
    internal static readonly Config NodeSettings = ConfigurationFactory.ParseString("""
        akka {
          actor.provider = remote
          remote {
            retry-gate-closed-for = 500 ms
            use-passive-connections = off
            transport-failure-detector { heartbeat-interval = 2 s, acceptable-heartbeat-pause = 10 s }
          }
          persistence.journal.simulated {
            replay-filter.mode = fail
            circuit-breaker { max-failures = 3, call-timeout = 3 s, reset-timeout = 1 s }
          }
          persistence.snapshot-store-plugin-fallback.circuit-breaker.reset-timeout = 1 s
        }
        """);

    private readonly SimulatedWorld _world;
    private readonly Props _stateMachine;
    private readonly Dictionary<string, IActorRef> _refs = new(StringComparer.Ordinal);

    /// <summary>Adds the members' nodes to a world without starting them.</summary>
    /// <param name="world">The world.</param>
    /// <param name="name">The group's name.</param>
    /// <param name="stateMachine">The state machine to replicate.</param>
    /// <param name="members">The names of the nodes. Three tolerate the loss of one.</param>
    /// <param name="config">Additional configuration for the nodes, such as serializers or group settings. It takes precedence.</param>
    public SimulatedGroup(SimulatedWorld world, string name, Props stateMachine, IReadOnlyList<string> members, Config? config = null)
    {
        ArgumentNullException.ThrowIfNull(world);
        ArgumentNullException.ThrowIfNull(members);
        (_world, Name, _stateMachine, Members) = (world, name, stateMachine, members);
        foreach (var member in members)
            world.AddNode(member, (config ?? Config.Empty).WithFallback(ConfigurationOf(member)));
    }

    /// <summary>The group's name.</summary>
    public string Name { get; }

    /// <summary>Creates the actor that executes the state machine's side effects; null for none.</summary>
    public Props? Effects { get; init; }

    /// <summary>The names of the members' nodes.</summary>
    public IReadOnlyList<string> Members { get; }

    /// <summary>The group's actor ref on a node, as returned by <c>Smr.Get(system).Start</c> when the node was last started.</summary>
    public IActorRef this[string node] => _refs.TryGetValue(node, out var group)
        ? group
        : throw new ArgumentException($"No member '{node}' of group {Name} was ever started.");

    /// <summary>Starts every member that is not running.</summary>
    public void Start()
    {
        foreach (var member in Members.Where(member => _world[member].State == NodeState.Down))
            Start(member);
    }

    /// <summary>Starts a member's node, and the group on it.</summary>
    /// <exception cref="InvalidOperationException">The node is already running.</exception>
    public IActorRef Start(string member) => Start(member, _stateMachine);

    /// <summary>Starts a member's node with a state machine of another version, as in a rolling update.</summary>
    /// <exception cref="InvalidOperationException">The node is already running.</exception>
    public IActorRef Start(string member, Props stateMachine) => Start(member, stateMachine, Effects);

    /// <summary>Sends a command or query through a node, runs the world until it is answered, and returns the reply.</summary>
    /// <exception cref="SimulationException">There was no reply within the given virtual time.</exception>
    /// <exception cref="SmrRejectedException">The message was definitely not executed.</exception>
    public T Ask<T>(string node, object message, TimeSpan within)
    {
        var answers = new List<object>();
        Ask(node, message, answers.Add);
        _world.RunUntil(() => answers.Count > 0, within);
        return answers[0] switch
        {
            T answer => answer,
            Status.Failure failure => throw failure.Cause,
            var other => UnionType.TryConvert<T>(other, out var converted) ? converted : throw new InvalidCastException(
                $"{message} was answered with a {UnionType.Describe(other)}, but a {typeof(T)} was expected."),
        };
    }

    /// <summary>
    /// Sends a command or query through a node. The callback runs in the loop as soon as the reply or a <see cref="Status.Failure"/>
    /// arrives. If the node dies, the callback is never invoked.
    /// </summary>
    public void Ask(string node, object message, Action<object> answered)
    {
        ArgumentNullException.ThrowIfNull(answered);
        this[node].Tell(message, _world[node].System.ActorOf(Props.Create(() => new Caller(answered))));
    }

    /// <summary>Returns the address of a member's node.</summary>
    internal static string AddressOf(string member) => $"akka.tcp://sim@{member}:2552";

    internal IActorRef Start(string member, Props stateMachine, Props? effects)
    {
        var smr = Smr.Get(_world[member].Start());
        return _refs[member] = effects is null ? smr.Start(Name, stateMachine) : smr.Start(Name, stateMachine, effects);
    }

    /// <summary>Returns the replica actor on a node, which receives admin requests.</summary>
    internal IActorRef Replica(string node) =>
        ((ExtendedActorSystem)_world[node].System).Provider.ResolveActorRef($"akka://sim/system/{GroupPaths.Replica(Name)}");

    private Config ConfigurationOf(string member) => ConfigurationFactory.ParseString($$"""
        akka.smr {
          node-name = "{{member}}"
          random-seed = "{{_world.Seed}}"
          groups."{{Name}}".members = [{{string.Join(", ", Members.Select(name => $"\"{name}={AddressOf(name)}\""))}}]
        }
        """).WithFallback(NodeSettings);

    private sealed class Caller(Action<object> answered) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            answered(message);
            Context.Stop(Self);
        }
    }
}
