using Akka.Smr.Analyzers.CallGraph;
using Akka.Smr.Analyzers.Detectors;
using Akka.Smr.Analyzers.Rules;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Akka.Smr.Analyzers.States;

/// <summary>Reports the attributes of System.Text.Json that have no effect on a state, a row or a message.</summary>
internal sealed class IgnoredAttributes(Code code, Implementations implementations, StoredTypes stored, Report report)
{
    private const string TextJson = "System.Text.Json.Serialization.";
    private const string Confirmation = "add [Newtonsoft.Json.JsonProperty] to confirm that";

    // The values of JsonIgnoreCondition that omit every value.
    private const int Always = 1;
    private const int WhenWriting = 4;

    /// <summary>Bounds the search, because a generic type can contain ever larger instantiations of itself.</summary>
    private const int MaxDepth = 12;

    private readonly HashSet<ITypeSymbol> _visited = new(SymbolEqualityComparer.Default);

    /// <summary>Checks the types that the state machines declare, and those that their handlers produce.</summary>
    public void Check(IEnumerable<Function> functions, IEnumerable<Function> handlers)
    {
        foreach (var machine in implementations.Types.Where(Report.IsReplicated))
            Visit(AggregateStates.StateOf(machine), machine.Locations[0], 0);
        foreach (var call in functions.SelectMany(function => function.Operations).OfType<IInvocationOperation>())
        {
            foreach (var type in SerializedBy(call))
                Visit(type, Report.LocationOf(call), 0);
        }

        foreach (var reply in handlers.SelectMany(handler => handler.Operations).OfType<IReturnOperation>())
        {
            foreach (var type in TypesOf(reply.ReturnedValue))
                Visit(type, reply.Syntax.GetLocation(), 0);
        }
    }

    private static IEnumerable<ITypeSymbol?> SerializedBy(IInvocationOperation call) => call.TargetMethod switch
    {
        var method when DigestSinks.Contains(method) => call.Arguments.SelectMany(argument => TypesOf(argument.Value)),
        { Name: "Command" or "CommandAsync" or "Query" or "Event" or "Snapshot" or "Table" } method
            when Report.IsReplicated(method.ContainingType) && method.ContainingType.IsIn("Akka.Smr") => method.TypeArguments,
        _ => [],
    };

    /// <summary>Returns the types of an expression's alternatives and parts, before they are converted to <c>object</c>.</summary>
    private static IEnumerable<ITypeSymbol?> TypesOf(IOperation? value) => value?.WithoutConversions() switch
    {
        IConditionalOperation choice => TypesOf(choice.WhenTrue).Concat(TypesOf(choice.WhenFalse)),
        ISwitchExpressionOperation choice => choice.Arms.SelectMany(arm => TypesOf(arm.Value)),
        (ITupleOperation or ICoalesceOperation or IArrayCreationOperation or IArrayInitializerOperation) and var whole =>
            whole.ChildOperations.SelectMany(TypesOf),
        IDelegateCreationOperation created =>
            created.Descendants().OfType<IReturnOperation>().SelectMany(one => TypesOf(one.ReturnedValue)),
        var other => [other?.Type],
    };

    private static AttributeData? Find(ISymbol symbol, string name) =>
        symbol.GetAttributes().FirstOrDefault(attribute => attribute.AttributeClass.IsOrDerivesFrom(name + "Attribute"));

    private void Visit(ITypeSymbol? type, Location use, int depth)
    {
        code.Cancellation.ThrowIfCancellationRequested();
        if (type is IArrayTypeSymbol array)
            Visit(array.ElementType, use, depth + 1);
        if (type is not INamedTypeSymbol { TypeKind: TypeKind.Class or TypeKind.Struct or TypeKind.Interface } named || depth > MaxDepth
            || named.ContainingAssembly?.Name is "Akka" or "Akka.Smr" or "Akka.Smr.Aggregates" || !_visited.Add(named))
            return;
        if (named.IsIn("System"))
        {
            foreach (var argument in named.TypeArguments)
                Visit(argument, use, depth + 1);
        }
        else if (!stored.HasOwnSerializer(named))
        {
            if (Find(named, TextJson + "JsonConverter") is { } converter && Find(named, "Newtonsoft.Json.JsonObject") is null)
            {
                if (ConvertedTypes.NeedsConverter(named))
                    return;
                Add(converter, named.Name, use, "its members are stored unconverted; add [Newtonsoft.Json.JsonObject] to confirm that");
            }

            VisitMembers(named, use, depth + 1);
            foreach (var derived in implementations.AlternativesOf(named))
                Visit(derived, use, depth + 1);
        }
    }

    private void VisitMembers(INamedTypeSymbol type, Location use, int depth)
    {
        Visit(type.AllInterfaces.FirstOrDefault(one => one.Is("System.Collections.Generic.IEnumerable`1")), use, depth);
        for (var declaring = type; declaring is not null && !declaring.IsIn("System"); declaring = declaring.BaseType)
        {
            foreach (var member in declaring.GetMembers())
            {
                if (SerializedMembers.TypeOf(member) is not { } part || member.HasAttribute("IgnoreDataMember", "NonSerialized")
                    || Find(member, "Newtonsoft.Json.JsonConverter") is not null)
                    continue;
                if (!member.HasAttribute("JsonProperty", "DataMember") && !declaring.HasAttribute("DataContract"))
                    CheckMember(member, part, use);
                Visit(part, use, depth);
            }
        }
    }

    private void CheckMember(ISymbol member, ITypeSymbol type, Location use)
    {
        var name = member.DisplayName();
        if (Find(member, TextJson + "JsonIgnore") is { } ignore
            && ignore.NamedArguments.All(one => one.Value.Value is Always or WhenWriting))
        {
            var forHyperion = stored.MayUseHyperion ? ", and also [field: Hyperion.Ignore] if Hyperion stores the type" : "";
            var advice = $"the value is sent and stored; {Confirmation}, or [Newtonsoft.Json.JsonIgnore] to omit it{forHyperion}";
            Add(ignore, name, use, advice, isLeak: true);
        }

        // Names are read without regard to case, and enums are stored by name anyway.
        if (Find(member, TextJson + "JsonPropertyName") is { } named && !HasFormerName(member)
            && !member.Name.Equals(named.ConstructorArguments.FirstOrDefault().Value as string, StringComparison.OrdinalIgnoreCase))
            Add(named, name, use, $"it is stored under its own name; {Confirmation}, or [FormerName] if it was renamed");
        if (Find(member, TextJson + "JsonConverter") is { } converter && type.WithoutNullable()?.TypeKind != TypeKind.Enum)
            Add(converter, name, use, $"it is stored unconverted; {Confirmation}, or a converter of Newtonsoft.Json");
    }

    private static bool HasFormerName(ISymbol member) => member.HasAttribute("FormerName")
        || member.ContainingType.InstanceConstructors.SelectMany(constructor => constructor.Parameters)
            .Any(one => one.Name.Equals(member.Name, StringComparison.OrdinalIgnoreCase) && one.HasAttribute("FormerName"));

    /// <summary>Reports an attribute where it is written, or where its type is used if another project declares that.</summary>
    private void Add(AttributeData attribute, string target, Location use, string advice, bool isLeak = false)
    {
        // The advice about names and converters is that for JSON.
        if (stored.MayUseHyperion && !isLeak)
            return;
        var location = attribute.ApplicationSyntaxReference is { } written && code.Compilation.ContainsSyntaxTree(written.SyntaxTree)
            ? Location.Create(written.SyntaxTree, written.Span)
            : use;
        var name = attribute.AttributeClass!.Name.Replace("Attribute", "");
        report.Add(StateRules.IgnoredAttribute.Diagnose(isLeak, location, properties: null, name, target, advice));
    }
}
