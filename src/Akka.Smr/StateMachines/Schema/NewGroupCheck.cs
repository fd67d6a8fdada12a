using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Reflection;
using Akka.Smr.Values.Serializers;

namespace Akka.Smr.StateMachines.Schema;

/// <summary>
/// Finds the mistakes in an application's code that keep a group or region from being bootstrapped empty. A group that has data is never
/// checked, because it would become unavailable, and may rely on them. It is thread-safe.
/// </summary>
internal sealed class NewGroupCheck : IExtension
{
    // A status must fit in one frame.
    private const int MaxShownTypes = 40;

    private readonly ConcurrentDictionary<string, Props?> _byOwner = new(StringComparer.Ordinal);

    public static NewGroupCheck Of(ActorSystem system) => PerSystem.Get(system, static _ => new NewGroupCheck());

    /// <summary>Records the actor or aggregate of a group or region; null for a package's own. Only the first call counts.</summary>
    public void Declare(string owner, Props? code) => _byOwner.TryAdd(owner, code);

    /// <summary>Describes the mistakes, with their remedies; null if there are none. It must run inside the given actor.</summary>
    public string? FindMistake(string owner, IActorContext actor)
    {
        if (_byOwner.GetValueOrDefault(owner) is not { } code)
            return null;

        // A constructor replaces the current behaviour of the actor in which it runs.
        actor.BecomeStacked(static _ => false);
        try
        {
            return DeclaredTypes.Of(code.NewActor()) is { } declared ? Describe(declared, actor.System.Serialization) : null;
        }
        catch (Exception thrown) when (thrown is not OutOfMemoryException)
        {
            // The start of the state machine reports the exception, and is retried.
            return null;
        }
        finally
        {
            actor.UnbecomeStacked();
        }
    }

    private static string? Describe(DeclaredTypes declared, Akka.Serialization.Serialization serialization)
    {
        List<string> mistakes = [.. declared.UnreachableHandlers.Take(1)];
        if (TypesOfHyperion(declared, serialization) is [_, ..] types)
            mistakes.Add(DescribeBindings(types));
        return mistakes.Count == 0 ? null : $"{declared.Owner.Name}: {string.Join(" ", mistakes)}";
    }

    /// <summary>Returns the types that reach Hyperion only through the binding of <see cref="object"/>.</summary>
    private static List<Type> TypesOfHyperion(DeclaredTypes declared, Akka.Serialization.Serialization serialization)
    {
        var binding = DefaultBinding.Of(serialization);
        if (!AkkaInternals.IsHyperion(binding.Fallback))
            return [];
        var describer = new TypeDescriber(serialization, [declared]);
        return [.. describer.CurrentTypes().Where(type => binding.IsUnbound(type) && describer.FormatOf(type) == TypeShape.Hyperion)];
    }

    private static string DescribeBindings(List<Type> types)
    {
        var lines = types.Take(MaxShownTypes).Select(static type => $"  \"{HyperionShapes.StoredNameOf(type)}\" = json\n");
        var further = types.Count > MaxShownTypes ? $"  # and {types.Count - MaxShownTypes} further types\n" : "";
        return "Hyperion would store its types, only because it is bound to System.Object. You could then never add a property to them. "
            + "Set akka.smr.json-by-default = on, on all nodes. Your other actors keep Hyperion. If another group or region has already "
            + "stored data with Hyperion, instead bind these types, and those of the replies and effects. A shared interface can stand "
            + "for them. Write hyperion instead of json for a type that must keep that format.\n"
            + $"akka.actor.serialization-bindings {{\n{string.Concat(lines)}{further}}}";
    }
}
