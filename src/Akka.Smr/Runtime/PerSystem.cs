using Akka.Actor;

namespace Akka.Smr.Runtime;

/// <summary>Keeps one object of a type for each actor system, as an extension of that system. Thread-safe.</summary>
[ExtensionApi]
internal static class PerSystem
{
    /// <summary>Returns the system's object. The function creates it for the first caller, while other callers wait.</summary>
    public static T Get<T>(ActorSystem system, Func<ExtendedActorSystem, T> create)
        where T : class, IExtension =>
        system.TryGetExtension<T>(out var existing) ? existing : (T)system.RegisterExtension(new Provider<T>(create));

    private sealed class Provider<T>(Func<ExtendedActorSystem, T> create) : ExtensionIdProvider<T>
        where T : IExtension
    {
        public override T CreateExtension(ExtendedActorSystem system) => create(system);
    }
}
