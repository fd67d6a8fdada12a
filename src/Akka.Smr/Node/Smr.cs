using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Model.Settings;
using Akka.Smr.Node;
using Akka.Smr.Runtime;
using Akka.Smr.StateMachines;
using Akka.Smr.Storage.Cleanup;
using Akka.Smr.Transport.Batching;
using Akka.Smr.Transport.Liveness;

namespace Akka.Smr;

/// <summary>
/// The entry to the plugin, one for each actor system: <c>Smr.Get(system).Start("accounts", Props.Create&lt;Account&gt;())</c> runs a
/// replica of a group on this node and returns the group's ref, <see cref="StartProxy(string)"/> only the ref. Any thread may call.
/// </summary>
public sealed class Smr : IExtension
{
    private readonly ExtendedActorSystem _system;
    private readonly IActorRef _guardian;
    private readonly IActorRef _post;
    private readonly ConcurrentDictionary<string, Lazy<RunningGroup>> _running = new(StringComparer.Ordinal);

    internal Smr(ExtendedActorSystem system)
    {
        _system = system;
        system.Settings.InjectTopLevelFallback(SmrSettings.Reference);
        Settings = SmrSettings.Create(system.Settings.Config);
        SmrSettingsValidator.Check(Settings);
        SettingsWarnings.Log(system);
        _guardian = system.SystemActorOf(SmrGuardian.Props(Settings).OnThreads(SmrDispatchers.Replicas), GroupPaths.Guardian);
        var longTurns = HighThroughputDispatcher.On(system, SmrDispatchers.Replicas);
        _post = system.SystemActorOf(MessageBatchActor.Props().OnThreads(longTurns), GroupPaths.Post);
        system.SystemActorOf(NodeLivenessActor.Props(Settings).OnThreads(longTurns), GroupPaths.Vigil);
        ShutdownTasks.Arrange(system, _guardian);
    }

    /// <summary>The settings of this node.</summary>
    public SmrSettings Settings { get; }

    /// <summary>The groups that were started on this node so far, sorted by name.</summary>
    public IReadOnlyList<StartedGroup> Groups =>
    [
        .. _running.Values.Where(group => group.IsValueCreated).Select(group => group.Value.Description).OrderBy(group => group.Name, StringComparer.Ordinal),
    ];

    /// <summary>The extension of an actor system, loaded if need be. Throws <see cref="ConfigurationException"/>, naming the key, when the configuration makes no sense.</summary>
    public static Smr Get(ActorSystem system) => system.WithExtension<Smr, SmrProvider>();

    /// <summary>
    /// Runs a replica of a group on this node, with the settings of <c>akka.smr.groups.NAME</c>. Started again it returns the same ref.
    /// </summary>
    /// <param name="group">The group's name.</param>
    /// <param name="stateMachine">Makes the state machine, an actor that derives from <c>StateMachineActor</c>.</param>
    /// <returns>The group's ref on this node: tell or ask it commands and queries from anywhere, at once.</returns>
    /// <exception cref="ConfigurationException">The settings make no sense; the message names the key and says what would be right.</exception>
    /// <exception cref="InvalidOperationException">The group runs here already with other settings, or as a proxy.</exception>
    public IActorRef Start(string group, Props stateMachine) => Start(GroupSettings.Create(group, _system.Settings.Config), stateMachine);

    /// <summary>As <see cref="Start(string, Props)"/>, for a state machine that has things done outside of the group.</summary>
    /// <param name="group">The group's name.</param>
    /// <param name="stateMachine">Makes the state machine.</param>
    /// <param name="effects">
    /// Makes an ordinary actor that is told an <see cref="EffectCall"/>, does it, and tells the sender the answer. Each call has an actor of its
    /// own, on the node that leads, so each node names one.
    /// </param>
    /// <returns>The group's ref on this node.</returns>
    public IActorRef Start(string group, Props stateMachine, Props effects) =>
        Start(GroupSettings.Create(group, _system.Settings.Config), stateMachine, effects);

    /// <summary>As <see cref="Start(string, Props)"/>, with settings made by code.</summary>
    /// <param name="settings">The settings.</param>
    /// <param name="stateMachine">Makes the state machine.</param>
    /// <returns>The group's ref on this node.</returns>
    public IActorRef Start(GroupSettings settings, Props stateMachine)
    {
        ArgumentNullException.ThrowIfNull(stateMachine);
        return Run(settings, stateMachine).Proxy;
    }

    /// <summary>As <see cref="Start(string, Props, Props)"/>, with settings made by code.</summary>
    /// <param name="settings">The settings.</param>
    /// <param name="stateMachine">Makes the state machine.</param>
    /// <param name="effects">Makes the actor that does what is to be done outside.</param>
    /// <returns>The group's ref on this node.</returns>
    public IActorRef Start(GroupSettings settings, Props stateMachine, Props effects)
    {
        ArgumentNullException.ThrowIfNull(stateMachine);
        ArgumentNullException.ThrowIfNull(effects);
        return Run(settings, stateMachine, effects).Proxy;
    }

    /// <summary>
    /// Makes a group's ref on a node without a replica of it, with the settings of <c>akka.smr.groups.NAME</c>. On a node where the
    /// group runs it returns that ref.
    /// </summary>
    /// <param name="group">The group's name.</param>
    /// <returns>The group's ref on this node.</returns>
    public IActorRef StartProxy(string group) => StartProxy(GroupSettings.Create(group, _system.Settings.Config));

    /// <summary>As <see cref="StartProxy(string)"/>, with settings made by code.</summary>
    /// <param name="settings">The settings.</param>
    /// <returns>The group's ref on this node.</returns>
    public IActorRef StartProxy(GroupSettings settings) => Run(settings, stateMachine: null).Proxy;

    /// <summary>Values instead of exceptions for a group that was started here.</summary>
    /// <param name="group">The group's name.</param>
    /// <exception cref="InvalidOperationException">The group was not started on this node.</exception>
    public SmrClient Client(string group) => Running(group).Client;

    /// <summary>One instant's view of a group that was started here: from this node's replica, or from any if this node has none.</summary>
    /// <param name="group">The group's name.</param>
    /// <exception cref="InvalidOperationException">The group was not started on this node.</exception>
    public Task<GroupStatus> Status(string group) => Client(group).Status();

    /// <summary>Whether a replica of the group was started here, and not its ref alone.</summary>
    internal bool HasReplica(string group) => _running.TryGetValue(group, out var running) && running.Value.Description.HasReplica;

    /// <summary>The actor system whose extension this is.</summary>
    internal ExtendedActorSystem System => _system;

    /// <summary>Runs a replica of a group that was started here as a proxy; see <see cref="RunningGroup.BeginReplica"/>.</summary>
    internal void BeginReplica(GroupSettings settings, Props stateMachine, Props? effects) => Running(settings.Name).BeginReplica(settings, stateMachine, effects);

    /// <summary>Ends this node's replica of a group, and leaves the proxy; see <see cref="RunningGroup.EndReplica"/>.</summary>
    internal void EndReplica(string group, IReadOnlyList<string> addresses) => Running(group).EndReplica(addresses);

    /// <summary>Tells this node's replica of a group where the members are now.</summary>
    internal void Relist(GroupSettings settings) => Running(settings.Name).Relist(settings.Members);

    /// <summary>Props of an actor that deletes this node's data of a group and sends <see cref="Erased"/> to its parent.</summary>
    internal Props EraserOf(GroupSettings settings) => EraserActor.Props(_system, settings);

    internal void StartDeclaredGroups()
    {
        if (!Settings.AutoStart)
            return;
        foreach (var group in Settings.Groups)
        {
            var settings = GroupSettings.Create(group, _system.Settings.Config);
            if (settings.StateMachine.Length > 0)
                Start(settings, ConfiguredActorTypes.StateMachine(settings));
        }
    }

    private RunningGroup Running(string group) =>
        _running.TryGetValue(group, out var running)
            ? running.Value
            : throw new InvalidOperationException($"The group \"{group}\" was not started on this node: call Start or StartProxy first.");

    // The dictionary may make a lazy value twice; the value itself is made once, and actors are made within it.
    private RunningGroup Run(GroupSettings settings, Props? stateMachine, Props? effects = null)
    {
        ArgumentNullException.ThrowIfNull(settings);
        GroupSettingsValidator.CheckName(settings.Name);
        var mine = new Lazy<RunningGroup>(() => RunningGroup.Start(_system, settings, stateMachine, effects, _guardian));
        var running = _running.GetOrAdd(settings.Name, mine);
        try
        {
            running.Value.MustFit(settings, stateMachine);
            if (running == mine && _running.Count > 1)
                MessageBatcher.Of(_system).Open(_post);
            return running.Value;
        }
        catch when (!running.IsValueCreated)
        {
            // What could not be started may be tried again.
            _running.TryRemove(KeyValuePair.Create(settings.Name, running));
            throw;
        }
    }
}
