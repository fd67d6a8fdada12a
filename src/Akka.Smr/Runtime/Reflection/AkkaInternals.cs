using System.Collections;
using System.Reflection;
using Akka.Actor;
using Akka.Remote;
using Akka.Serialization;
using Akka.Util;
using AkkaSerialization = Akka.Serialization.Serialization;

namespace Akka.Smr.Runtime.Reflection;

/// <summary>
/// The access to members of Akka.NET that are not public. Any release may rename them. An access then returns null or false, its caller
/// continues without a protection, and <see cref="MissingProtections"/> names that protection.
/// </summary>
/// <param name="nameOf">Maps the name of each member to the name to look for. A test thereby stands for another release.</param>
[ExtensionApi]
internal sealed class AkkaInternals(Func<string, string> nameOf)
{
    /// <summary>The id of Akka.NET's Hyperion serializer.</summary>
    public const int HyperionId = -5;

    private const BindingFlags Instance = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    private readonly FieldInfo? _serializersById = typeof(AkkaSerialization).GetField(nameOf("_serializersById"), Instance);
    private readonly FieldInfo? _serializersByType = typeof(AkkaSerialization).GetField(nameOf("_serializerMap"), Instance);
    private readonly PropertyInfo? _actorOfCell = typeof(ActorCell).GetProperty(nameOf("Actor"), Instance);
    private readonly FieldInfo? _stateOfCell = typeof(ActorCell).GetField(nameOf("_state"), Instance);
    private readonly Type? _stateWithoutReader =
        typeof(RemoteSettings).Assembly.GetType($"Akka.Remote.Transport.{nameOf("AssociatedWaitHandler")}");
    private readonly PropertyInfo? _phases = typeof(CoordinatedShutdown).GetProperty(nameOf("Phases"), Instance);
    private readonly FieldInfo? _timeoutOfPhase =
        typeof(CoordinatedShutdown).Assembly.GetType("Akka.Actor.Phase")?.GetField($"<{nameOf("Timeout")}>k__BackingField", Instance);

    public static AkkaInternals Current { get; } = new(static name => name);

    private MethodInfo? CurrentBehavior => _stateOfCell?.FieldType.GetMethod(nameOf("GetCurrentBehavior"));

    /// <summary>Returns true for Akka.NET's Hyperion serializer, which the product does not reference, and for its subclasses.</summary>
    public static bool IsHyperion(Serializer serializer) =>
        TypeHierarchy.Of(serializer.GetType()).Any(static type => type.FullName == "Akka.Serialization.HyperionSerializer");

    /// <summary>Reads a field, or else a public property; null if the owner is null or has neither.</summary>
    public static object? ValueOf(object? owner, string member) => owner is null
        ? null
        : TypeHierarchy.Of(owner.GetType()).Select(level => level.GetField(member, Instance)).OfType<FieldInfo>().FirstOrDefault()
            ?.GetValue(owner) ?? owner.GetType().GetProperty(member)?.GetValue(owner);

    /// <summary>Returns the serializers by their ids.</summary>
    public IReadOnlyDictionary<int, Serializer>? SerializersOf(AkkaSerialization serialization) =>
        _serializersById?.GetValue(serialization) as IReadOnlyDictionary<int, Serializer>;

    /// <summary>Returns the types that are bound to a serializer, by the settings, a SerializationSetup or a call.</summary>
    public IEnumerable<Type>? BoundTypesOf(AkkaSerialization serialization) =>
        (_serializersByType?.GetValue(serialization) as IDictionary)?.Keys as IEnumerable<Type>;

    /// <summary>Returns the types that a Hyperion serializer stores by their position in a list.</summary>
    public Type[]? KnownTypesOf(Serializer hyperion) =>
        ValueOf(ValueOf(ValueOf(hyperion, nameOf("_serializer")), nameOf("Options")), nameOf("KnownTypes")) as Type[];

    /// <summary>Returns the instance of an actor's class.</summary>
    public object? ActorOf(ActorCell cell) => _actorOfCell?.GetValue(cell);

    /// <summary>Returns the handler that an actor has last chosen with <c>Become</c>, or else its initial one.</summary>
    public Receive? BehaviorOf(ActorCell cell) => CurrentBehavior?.Invoke(_stateOfCell!.GetValue(cell), null) as Receive;

    /// <summary>Returns true if Akka.Remote's actor for a connection has its handshake, but nothing reads the connection.</summary>
    public bool LacksReader(ActorCell connection) =>
        _stateWithoutReader is not null && _stateWithoutReader.IsInstanceOfType(ValueOf(ActorOf(connection), nameof(FSM<,>.StateData)));

    /// <summary>Changes the timeout of a shutdown phase that has not begun. Akka.NET reads it before a plugin is loaded.</summary>
    public void SetTimeout(CoordinatedShutdown shutdown, string phase, TimeSpan timeout)
    {
        if (_phases?.GetValue(shutdown) is IDictionary phases)
            _timeoutOfPhase?.SetValue(phases[phase], timeout);
    }

    /// <summary>Returns the generators of uids and gossip targets. Only a simulation needs them, and it reports their absence.</summary>
    public ThreadLocal<Random>? RandomGenerators() =>
        typeof(ThreadLocalRandom).GetField(nameOf("_rng"), BindingFlags.NonPublic | BindingFlags.Static)?.GetValue(null)
            as ThreadLocal<Random>;

    /// <summary>Returns a sentence for each protection that is off in an actor system.</summary>
    public IEnumerable<string> MissingProtections(AkkaSerialization serialization)
    {
        var serializers = SerializersOf(serialization);
        if (serializers is null)
            yield return "Types that Hyperion reads under a name override are not checked for swapped fields.";
        if (BoundTypesOf(serialization) is null)
            yield return "The checks of stored types may assume the wrong serializer for an interface or a base class.";
        if (serializers?.GetValueOrDefault(HyperionId) is { } hyperion && IsHyperion(hyperion) && KnownTypesOf(hyperion) is null)
            yield return "Changes to Hyperion's list of known types are not detected.";
        if (_actorOfCell is null)
            yield return "On the replicated journal, an actor with another snapshot store can recover without events that were deleted.";
        if (_actorOfCell is null || _stateWithoutReader is null)
            yield return "A connection that Akka.Remote accepts but never reads stays open.";
        if (CurrentBehavior is null)
            yield return "A call of Cluster.Join is not noticed, so a node that is still joining may report that it has no way to join.";
        if (_phases is null || _timeoutOfPhase is null)
            yield return "Folders that follow the cluster get no extra time to archive their last commands when all nodes stop.";
        if (!CanAbandonChildren())
            yield return "A handler that never returns can keep its replica from restarting, and the actor system from terminating.";
    }

    // StuckActors is compiled against these two. They are public, but Akka.NET does not promise to keep them.
    private bool CanAbandonChildren()
    {
        var notification = typeof(ActorCell).Assembly.GetType($"Akka.Dispatch.SysMsg.{nameOf("DeathWatchNotification")}");
        return notification?.GetConstructor([typeof(IActorRef), typeof(bool), typeof(bool)]) is not null
            && typeof(ActorCell).GetProperty(nameOf("ChildrenContainer")) is not null;
    }
}
