using System.Collections.Concurrent;
using System.Reflection;
using System.Text.RegularExpressions;
using Akka.Actor;
using Akka.Smr.Values.Canonical;
using Akka.Smr.Values.Json.Collections;
using Akka.Smr.Values.Json.Converters;
using Akka.Smr.Values.Json.Evolution;
using Akka.Smr.Values.Payloads;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.Values.Json.Contracts;

/// <summary>The contract resolver of <see cref="PayloadFormatVersion.Fourth"/>, which stores every member.</summary>
/// <param name="system">Resolves actor refs.</param>
/// <param name="converters">The converters that the user configured for Akka.NET's JSON serializer. They take precedence.</param>
/// <param name="isGraph">If true, an object that is referenced twice is written once and read back as one instance.</param>
/// <param name="isCompared">If true, the output is sorted and has a <see cref="ComparisonForm"/>.</param>
internal sealed class CompleteContracts(
    ExtendedActorSystem system, IReadOnlyList<JsonConverter> converters, bool isGraph, bool isCompared = false)
    : UserContracts(system, converters, isGraph, sorts: isCompared)
{
    private readonly ExtendedActorSystem _system = system;
    private readonly bool _isCompared = isCompared;

    // A contract does not reveal the constructor that Json.NET has chosen.
    private readonly ConcurrentDictionary<Type, ConstructorInfo> _constructors = new();

    public required StoredComparers Comparers { get; init; }

    /// <summary>True for the contracts that read. The others can only write.</summary>
    public bool Reads { get; init; }

    /// <summary>True to apply <see cref="CommonTypes"/>.</summary>
    public bool HasCommonTypes { get; init; }

    protected override JsonArrayContract CreateArrayContract(Type objectType)
    {
        var contract = base.CreateArrayContract(objectType);
        if (Reads)
            Comparers.Read(contract);
        else
            Comparers.Write(contract);
        return contract;
    }

    protected override JsonObjectContract CreateObjectContract(Type objectType)
    {
        var contract = base.CreateObjectContract(objectType);
        ExceptionFields.Apply(contract, _isCompared, _system);
        if (Reads)
        {
            Comparers.Read(contract);
            UnknownCases.Detect(contract);
        }
        else
        {
            DroppedMembers.List(contract);
        }

        return contract;
    }

    protected override JsonContract CreateContract(Type objectType)
    {
        if (JsonDomConverter.Instance.CanConvert(objectType))
            return CreateStringContract(objectType);
        var contract = base.CreateContract(objectType);
        if (HasCommonTypes)
            contract = CommonTypes.Extend(contract, objectType, Reads);

        // This comes last, because the stand-ins depend on what Json.NET alone can construct.
        if (Reads && contract is JsonObjectContract members)
            ConstructorFallback.Apply(members, _constructors.GetValueOrDefault(members.CreatedType));
        return contract;
    }

    protected override JsonConverter? ResolveContractConverter(Type objectType) =>
        base.ResolveContractConverter(objectType) ?? (JsonDomConverter.Instance.CanConvert(objectType) ? JsonDomConverter.Instance : null)
        ?? (objectType == typeof(Regex) ? (JsonConverter)new RegexTimeoutConverter(_isCompared) : null);

    protected override List<MemberInfo> GetSerializableMembers(Type objectType)
    {
        var members = base.GetSerializableMembers(objectType);
        return [.. members, .. TextJsonAttributes.IncludedMembersOf(objectType).ExceptBy(members.Select(NameOf), NameOf)];

        static string NameOf(MemberInfo member) => member.Name;
    }

    protected override JsonProperty CreateProperty(MemberInfo member, MemberSerialization memberSerialization)
    {
        var property = base.CreateProperty(member, memberSerialization);
        TextJsonAttributes.Apply(property, member);
        return property;
    }

    protected override IList<JsonProperty> CreateConstructorParameters(ConstructorInfo constructor, JsonPropertyCollection memberProperties)
    {
        _constructors[constructor.DeclaringType!] = constructor;
        return base.CreateConstructorParameters(constructor, memberProperties);
    }

    protected override void SelectMembers(JsonObjectContract contract)
    {
        var type = Nullable.GetUnderlyingType(contract.UnderlyingType) ?? contract.UnderlyingType;
        if (contract is { OverrideCreator: null, DefaultCreator: null } && !type.IsAbstract
            && TextJsonAttributes.ConstructorOf(type) is { } marked)
        {
            contract.OverrideCreator = arguments => marked.Invoke(BindingFlags.DoNotWrapExceptions, null, arguments, null);
            contract.CreatorParameters.Clear();
            foreach (var parameter in CreateConstructorParameters(marked, contract.Properties))
                contract.CreatorParameters.Add(parameter);
        }

        IgnoreComputed(contract);
        if (IsMadeOfParts(contract))
            DeclaredDefaults.Apply(contract, _constructors[type]);
        else if (type.IsValueType)
            DeclaredDefaults.ApplyToStruct(contract, type);
        if (_isCompared)
        {
            foreach (var property in contract.Properties)
                UnsetMembers.Mark(property, IsPart(contract, property), property.PropertyType!.IsEnum ? new(property, _system) : null);
        }
    }
}
