using System.Reflection;
using Akka.Actor;
using Akka.Smr.Runtime.Reflection;

namespace Akka.Smr.TestKit.Loop;

/// <summary>Reaches the members of Akka.NET that are not public, and without which a run would depend on more than its seed.</summary>
internal static class PrivateMembers
{
    private const BindingFlags Instance = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    /// <summary>The release of Akka.NET that is loaded.</summary>
    public static string Release => $"Akka.NET {typeof(ActorSystem).Assembly.GetName().Version?.ToString(3)}";

    /// <summary>Reads a field or a property.</summary>
    public static T Read<T>(object owner, string name) =>
        (AkkaInternals.ValueOf(owner, name) ?? owner.GetType().GetProperty(name, Instance)?.GetValue(owner)) is T value
            ? value
            : throw Missing(owner.GetType(), name);

    /// <summary>Binds an instance method. The delegate's first parameter is the instance.</summary>
    public static T Bind<T>(string name)
        where T : Delegate
    {
        var types = Array.ConvertAll(typeof(T).GetMethod(nameof(Action.Invoke))!.GetParameters(), static one => one.ParameterType);
        return types[0].GetMethod(name, Instance, types[1..])?.CreateDelegate<T>() ?? throw Missing(types[0], name);
    }

    public static SimulationException Missing(Type owner, string name) => new(
        $"{Release} cannot be simulated, because it lacks the internal member {owner.Name}.{name}. Upgrade Akka.Smr.TestKit, or return "
        + "to the release of Akka.NET that its package names.");
}
