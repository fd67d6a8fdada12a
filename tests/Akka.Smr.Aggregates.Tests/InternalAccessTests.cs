using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;
using Akka.Smr.Model.Settings;
using Akka.Smr.Protocol;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Timers;
using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.Aggregates.Tests;

public class InternalAccessTests
{
    // The layers that may be used directly, each found through types in it: runtime, model, and protocol with its serialization.
    private static readonly HashSet<string> SharedLayers =
        [.. new[] { typeof(ActorTimers), typeof(SettingsReader), typeof(ISmrMessage) }.Select(LayerOf)];

    [Fact]
    public void Aggregates_use_only_the_extension_api_and_the_shared_layers_of_the_internals()
    {
        var forbidden = InternalTypesUsed().Where(type => !IsAllowed(type)).Select(type => type.FullName).Order().ToList();

        Assert.True(
            forbidden.Count == 0,
            $"These internal types are not part of the extension API; see {nameof(ExtensionApiAttribute)}: {string.Join(", ", forbidden)}");
    }

    [Fact]
    public void Check_finds_internal_references_and_rejects_unmarked_types()
    {
        Assert.Contains(typeof(StateMachineApi), InternalTypesUsed());
        Assert.False(IsAllowed(typeof(MachineDefinition)));
        Assert.False(IsAllowed(typeof(Clients.GroupProxy)));
        Assert.False(IsAllowed(typeof(Replicas.Lifecycle.ReplicaActor)));
    }

    private static bool IsAllowed(Type type) =>
        type.IsDefined(typeof(ExtensionApiAttribute), inherit: false) || SharedLayers.Contains(LayerOf(type));

    // The namespace up to the first segment after "Akka.Smr".
    private static string LayerOf(Type type) => string.Join('.', (type.Namespace ?? "").Split('.').Take(3));

    private static List<Type> InternalTypesUsed()
    {
        var aggregates = typeof(AggregateBase).Assembly;
        using var file = new PEReader(File.OpenRead(aggregates.Location));
        return
        [
            .. file.GetMetadataReader().TypeReferences
                .Select(reference => aggregates.ManifestModule.ResolveType(MetadataTokens.GetToken(reference)))
                .Where(type => type.Assembly == typeof(StateMachineBase).Assembly && !type.IsVisible),
        ];
    }
}
