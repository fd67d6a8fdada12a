using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Node;

/// <summary>Resolves the actor types of a group that are specified only in HOCON.</summary>
internal static class ConfiguredActorTypes
{
    /// <summary>Returns the Props of the state machine.</summary>
    public static Props StateMachine(GroupSettings settings)
    {
        var key = $"akka.smr.groups.{settings.Name}.state-machine";
        var type = Find(settings.StateMachine, key, "Bank.Account, Bank");
        if (!typeof(StateMachineBase).IsAssignableFrom(type) || type.IsAbstract)
            throw new ConfigurationException(
                $"{key}: {type} is not a state machine: it must derive from {typeof(StateMachineActor)} and must not be abstract.");
        return CreateProps(type, key);
    }

    /// <summary>Returns the Props of the actor that executes effects; null if none is configured.</summary>
    public static Props? Effects(GroupSettings settings)
    {
        if (settings.Effects.Actor.Length == 0)
            return null;
        var key = $"akka.smr.groups.{settings.Name}.effects.actor";
        var type = Find(settings.Effects.Actor, key, "Bank.Outside, Bank");
        if (!typeof(ActorBase).IsAssignableFrom(type) || typeof(StateMachineBase).IsAssignableFrom(type) || type.IsAbstract)
            throw new ConfigurationException(
                $"{key}: {type} is not an ordinary actor: it must derive from {typeof(ReceiveActor)} or a similar base class and must not "
                + $"be abstract.");
        return CreateProps(type, key);
    }

    private static Type Find(string name, string key, string example) => Type.GetType(name, throwOnError: false)
        ?? throw new ConfigurationException($"{key}: there is no type \"{name}\". Write its full name and assembly, as in \"{example}\".");

    private static Props CreateProps(Type type, string key) => type.GetConstructor(Type.EmptyTypes) is null
        ? throw new ConfigurationException(
            $"{key}: {type} has no public constructor without parameters. Start the group in code, with Props that supply the arguments.")
        : Props.Create(type);
}
