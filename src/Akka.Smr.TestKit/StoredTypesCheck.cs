using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Schema;
using Akka.Smr.TestKit.StateMachines;
using Akka.Smr.TestKit.StoredTypes;

namespace Akka.Smr.TestKit;

/// <summary>
/// Finds a breaking change before it is deployed. It compares the types that a replicated actor or an aggregate stores with a text file
/// in your repository.
/// The first run creates the file, and a safe change updates it. An unsafe change fails the check, and leaves the file as it is.
/// </summary>
/// <example>
/// <code>
/// StoredTypesCheck.Of&lt;Account&gt;("Account.types", results: [typeof(Balance)]);
/// </code>
/// </example>
public static class StoredTypesCheck
{
    /// <summary>Compares the commands, queries, events, states and rows of all versions, and the types in them, with a file.</summary>
    /// <typeparam name="TActor">The state machine or aggregate, which must have a parameterless constructor.</typeparam>
    /// <param name="file">The file's path. A relative one starts at the folder of the calling source file.</param>
    /// <param name="results">
    /// The types that no handler declares: replies, effects, and the events that an actor publishes. A base type includes its subtypes.
    /// </param>
    /// <param name="config">The configuration of any serializers that are bound to the types, such as Hyperion.</param>
    /// <param name="source">The calling source file, which the compiler supplies.</param>
    /// <exception cref="StoredTypesException">A change is not safe, a type loses references, or the file is malformed.</exception>
    /// <exception cref="IOException">The file cannot be read or written.</exception>
    public static void Of<TActor>(
        string file, IEnumerable<Type>? results = null, Config? config = null, [CallerFilePath] string source = "")
        where TActor : ActorBase =>
        Of(Props.Create<TActor>(), file, results, config, setup: null, source);

    /// <summary>Checks a state machine or an aggregate whose constructor has arguments, or whose serializers need a setup.</summary>
    /// <param name="actor">Creates the state machine or aggregate.</param>
    /// <param name="file">The file's path. A relative one starts at the folder of the calling source file.</param>
    /// <param name="results">
    /// The types that no handler declares: replies, effects, and the events that an actor publishes. A base type includes its subtypes.
    /// </param>
    /// <param name="config">The configuration of any serializers that are bound to the types, such as Hyperion.</param>
    /// <param name="setup">The setup of the nodes' serializers, such as a JSON binder or converters.</param>
    /// <param name="source">The calling source file, which the compiler supplies.</param>
    /// <inheritdoc cref="Of{TActor}" path="/exception" />
    public static void Of(
        Props actor, string file, IEnumerable<Type>? results = null, Config? config = null, ActorSystemSetup? setup = null,
        [CallerFilePath] string source = "")
    {
        ArgumentNullException.ThrowIfNull(actor);
        ArgumentException.ThrowIfNullOrEmpty(file);
        var stored = new StoredTypesFile(SourceFolder.Resolve(file, source));
        var serializers = (config ?? Config.Empty).WithFallback(BackupReplay.NodeSerializers);
        SimulatedWorld.Run(() =>
        {
            var world = new SimulatedWorld(0);
            var system = InMemoryStateMachine.StartSystem(world, serializers, setup);
            var versions = ReadDeclarations(world, system, actor);
            versions[0] = versions[0] with { Roots = [.. versions[0].Roots, .. (results ?? []).Select(type => (StoredRoot.Result, type))] };
            stored.CompareAndUpdate(new TypeDescriber(system.Serialization, versions));
            return true;
        });
    }

    private static List<DeclaredTypes> ReadDeclarations(SimulatedWorld world, ActorSystem system, Props actor)
    {
        var reader = system.ActorOf(Props.Create(() => new DeclarationReader(actor)));
        var answer = world.RunUntil(reader.Ask<object>("read", Timeout.InfiniteTimeSpan), TimeSpan.FromSeconds(10));
        return answer is Exception thrown
            ? throw new InvalidOperationException($"{actor.Type.Name} cannot be created: {thrown.GetBaseException().Message}", thrown)
            : (List<DeclaredTypes>)answer;
    }
}
