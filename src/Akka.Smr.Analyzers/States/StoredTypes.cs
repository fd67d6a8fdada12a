using Akka.Smr.Analyzers.CallGraph;
using Akka.Smr.Analyzers.Detectors;
using Akka.Smr.Analyzers.Rules;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Akka.Smr.Analyzers.States;

/// <summary>
/// Searches the types of states, snapshots and events, and the types in them, for content that the default serializer loses. Serializer
/// bindings are configuration, which an analyzer cannot see, so a type is skipped on any sign that it has another serializer.
/// </summary>
internal sealed class StoredTypes(Code code, Implementations implementations, Report report)
{
    /// <summary>Bounds the search, because a generic type can contain ever larger instantiations of itself.</summary>
    private const int MaxDepth = 12;

    private const string HiddenAdvice =
        "make it a public property, restore it in the constructor, add [JsonProperty], or mark a cache with [Transient]";

    private static readonly Fix StoreMember = new(FixKind.Attribute, "Newtonsoft.Json.JsonProperty");

    private static readonly Dictionary<string, string> LossyTypes = new(StringComparer.Ordinal)
    {
        ["System.Collections.Generic.PriorityQueue`2"] = "use a sorted collection or a list instead of a PriorityQueue",
        ["System.Text.StringBuilder"] = "use a string instead of a StringBuilder",
        ["System.Random"] = "keep a seed, or use Apply.Random, instead of a Random",
    };

    private readonly HashSet<ITypeSymbol> _visited = new(SymbolEqualityComparer.Default);
    private HashSet<string>? _namesInSerializers;

    /// <summary>Hyperion is commonly bound to all types, and serializes private fields.</summary>
    public bool MayUseHyperion => code.Compilation.ReferencedAssemblyNames.Any(assembly => assembly.Name == "Akka.Serialization.Hyperion");

    /// <summary>The identifiers in the project's own serializers, JSON converters and surrogates.</summary>
    private HashSet<string> NamesInSerializers => _namesInSerializers ??=
    [
        .. implementations.Types
            .Where(type => type.IsOrDerivesFrom("Akka.Serialization.Serializer") || type.IsOrDerivesFrom("Newtonsoft.Json.JsonConverter")
                || type.IsOrDerivesFrom("Hyperion.Surrogate"))
            .SelectMany(type => type.DeclaringSyntaxReferences)
            .SelectMany(reference => reference.GetSyntax(code.Cancellation).DescendantTokens())
            .Select(token => token.ValueText),
    ];

    /// <summary>Checks the state of each aggregate, and the types that the functions declare as events or snapshots, or publish.</summary>
    public void Check(IEnumerable<Function> functions)
    {
        if (MayUseHyperion)
            return;
        foreach (var aggregate in implementations.Types)
        {
            if (AggregateStates.StateOf(aggregate) is { } state)
                Visit(state, new Origin(state, state.Name, aggregate.Locations[0]), 0);
        }

        foreach (var call in functions.SelectMany(function => function.Operations).OfType<IInvocationOperation>())
        {
            if (StoredBy(call) is { } stored)
                Visit(stored, new Origin(stored, stored.Name, Report.LocationOf(call)), 0);
        }
    }

    private static ITypeSymbol? StoredBy(IInvocationOperation call) => call.TargetMethod switch
    {
        { Name: not ("Event" or "Snapshot" or "Publish") } => null,
        var method when !Report.IsReplicated(method.ContainingType) || !method.ContainingType.IsIn("Akka.Smr") => null,
        { Name: "Publish" } => call.Arguments.FirstOrDefault()?.Value.WithoutConversions().Type,
        var method => method.TypeArguments.FirstOrDefault(),
    };

    private void Visit(ITypeSymbol type, Origin origin, int depth)
    {
        code.Cancellation.ThrowIfCancellationRequested();
        if (type is IArrayTypeSymbol array)
            Visit(array.ElementType, origin, depth + 1);
        if (type is not INamedTypeSymbol { TypeKind: TypeKind.Class or TypeKind.Struct or TypeKind.Interface } named || depth > MaxDepth
            || named.IsIn("Akka.Actor"))
            return;
        if (named.IsIn("System"))
        {
            if (LossyTypes.TryGetValue(ApiTable.FullNameOf(named.OriginalDefinition), out var advice))
                ReportUnlessConverted(named, origin, advice);
            foreach (var argument in named.TypeArguments)
                Visit(argument, origin, depth + 1);
        }
        else if (_visited.Add(named) && !HasOwnSerialization(named))
        {
            VisitMembers(named, origin, depth + 1);
            foreach (var derived in implementations.AlternativesOf(named))
                Visit(derived, origin, depth + 1);
        }
    }

    private void ReportUnlessConverted(INamedTypeSymbol type, Origin origin, string advice)
    {
        if (!NamesInSerializers.Contains(type.Name))
            report.Add(StateRules.LostContent, origin.Location, origin.Member, origin.Root.Name, advice);
    }

    private void VisitMembers(INamedTypeSymbol type, Origin origin, int depth)
    {
        // A collection is serialized as its items, whatever its fields are.
        if (type.AllInterfaces.FirstOrDefault(one => one.Is("System.Collections.Generic.IEnumerable`1")) is { } items)
        {
            Visit(items, origin, depth);
            return;
        }

        if (type.TypeKind == TypeKind.Interface)
            return;
        if (!type.IsAbstract && code.Declares(type))
        {
            foreach (var lost in new HiddenMembers(type.OriginalDefinition, code).Lost())
            {
                var fix = lost is IParameterSymbol ? null : StoreMember.ToProperties();
                report.Add(Diagnostic.Create(StateRules.LostContent, lost.Locations[0], fix, NameOf(lost), origin.Root.Name, HiddenAdvice));
            }
        }

        for (var declaring = type; declaring is not null && !declaring.IsIn("System"); declaring = declaring.BaseType)
        {
            foreach (var member in declaring.GetMembers().Where(member => !member.IsCache() && !member.HasAttribute("JsonConverter")))
            {
                var location = code.Declares(member) ? member.Locations[0] : origin.Location;
                if (SerializedMembers.TypeOf(member) is { } part)
                    Visit(part, new Origin(origin.Root, NameOf(member), location), depth);
            }
        }
    }

    private bool HasOwnSerialization(INamedTypeSymbol type) =>
        type.HasAttribute("JsonConverter", "JsonObject", "DataContract") || HasOwnSerializer(type)
        || (type.BaseType is { } inherited && !inherited.IsIn("System") && HasOwnSerialization(inherited));

    /// <summary>Returns true on any sign that a type is not written member by member.</summary>
    public bool HasOwnSerializer(INamedTypeSymbol type) =>
        type.GetAttributes().Any(attribute => attribute.AttributeClass.Is("Newtonsoft.Json.JsonConverterAttribute"))
        || type.HasAttribute("TypeConverter", "ProtoContract", "MessagePackObject", "MemoryPackable")
        || NamesInSerializers.Contains(type.Name)
        || type.AllInterfaces.Any(one => one.Is("System.Runtime.Serialization.ISerializable") || one.Is("Akka.Util.ISurrogated")
            || one.Is("Google.Protobuf.IMessage") || (!one.IsIn("System") && NamesInSerializers.Contains(one.Name)))
        || (type.BaseType is { } inherited && !inherited.IsIn("System") && HasOwnSerializer(inherited));

    private static string NameOf(ISymbol member) => $"{member.ContainingType.Name}.{member.Name}";

    /// <summary>The stored type from which the search started, and the member that it has reached.</summary>
    private sealed class Origin(ITypeSymbol root, string member, Location location)
    {
        public ITypeSymbol Root => root;

        public string Member => member;

        public Location Location => location;
    }
}
