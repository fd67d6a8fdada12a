using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Node;

/// <summary>The actors of a group that are named in HOCON alone.</summary>
internal static class ConfiguredActorTypes
{
    /// <summary>The state machine.</summary>
    public static Props StateMachine(GroupSettings settings)
    {
        var key = $"akka.smr.groups.{settings.Name}.state-machine";
        var type = Find(settings.StateMachine, key, "Bank.Account, Bank");
        if (!typeof(StateMachineBase).IsAssignableFrom(type) || type.IsAbstract)
            throw new ConfigurationException($"{key}: {type} is no state machine: it must derive from {typeof(StateMachineActor)}, and not be abstract.");
        return Make(type, key);
    }

    /// <summary>The actor that does what the state machine has done outside; null if none is named.</summary>
    public static Props? Effects(GroupSettings settings)
    {
        if (settings.Effects.Actor.Length == 0)
            return null;
        var key = $"akka.smr.groups.{settings.Name}.effects.actor";
        var type = Find(settings.Effects.Actor, key, "Bank.Outside, Bank");
        if (!typeof(ActorBase).IsAssignableFrom(type) || typeof(StateMachineBase).IsAssignableFrom(type) || type.IsAbstract)
            throw new ConfigurationException($"{key}: {type} is no ordinary actor: it must derive from {typeof(ReceiveActor)} or the like, and not be abstract.");
        return Make(type, key);
    }

    private static Type Find(string name, string key, string example) => Type.GetType(name, throwOnError: false)
        ?? throw new ConfigurationException($"{key}: there is no type \"{name}\". Write its full name and assembly, as in \"{example}\".");

    private static Props Make(Type type, string key) => type.GetConstructor(Type.EmptyTypes) is null
        ? throw new ConfigurationException($"{key}: {type} has no public constructor without parameters. Start the group by code, with Props that give them.")
        : Props.Create(type);
}
