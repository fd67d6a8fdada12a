using System.Reflection;
using Akka.Actor;
using Akka.Smr.Values.Canonical;
using Akka.Smr.Values.Json.Collections;
using Akka.Smr.Values.Json.Converters;
using Akka.Smr.Values.Json.Evolution;
using Akka.Smr.Values.Names;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.Values.Json.Contracts;

/// <summary>The contract resolver that determines how each user type is written and reconstructed.</summary>
/// <param name="system">Resolves actor refs.</param>
/// <param name="converters">The converters that the user configured for Akka.NET's JSON serializer. They take precedence.</param>
/// <param name="isGraph">If true, an object that is referenced twice is written once and read back as one instance.</param>
/// <param name="omitsUnset">If true, applies <see cref="UnsetMembers"/>.</param>
/// <param name="sorts">If true, applies <see cref="CanonicalOrder"/>. Such contracts are for writing only.</param>
internal class UserContracts(
    ExtendedActorSystem system, IReadOnlyList<JsonConverter> converters, bool isGraph, bool omitsUnset = false, bool sorts = false)
    : DefaultContractResolver
{
    private readonly ExtendedActorSystem _system = system;
    private readonly PolymorphicValueConverter _polymorphic = new(system);
    private readonly SurrogateConverter _surrogates = new(system);

    /// <summary>True for the contracts of the second attempt to read; see <see cref="ChangedTypes"/>.</summary>
    public bool Converts { get; init; }

    protected override JsonContract CreateContract(Type objectType)
    {
        var contract = base.CreateContract(CollectionTypes.ConcreteType(objectType));
        if (contract is JsonDictionaryContract && CollectionTypes.ItemOfPairs(contract.CreatedType) is not null)
            contract = CreateArrayContract(contract.CreatedType);
        if (sorts)
            CanonicalOrder.Apply(contract);
        if (Converts)
            ChangedTypes.Apply(contract);
        return contract;
    }

    protected override JsonArrayContract CreateArrayContract(Type objectType)
    {
        var contract = base.CreateArrayContract(objectType);
        if (contract.CollectionItemType is { } item && PolymorphicValueConverter.AppliesTo(item))
            contract.ItemConverter = _polymorphic;
        if (CollectionTypes.FactoryOf(objectType) is { } make)
        {
            contract.OverrideCreator = items => make(items[0]!);
            contract.HasParameterizedCreator = true;
        }

        LossyConversions.Detect(contract);
        contract.IsReference = isGraph && CollectionTypes.IsFilledAfterwards(objectType);
        return contract;
    }

    protected override JsonObjectContract CreateObjectContract(Type objectType)
    {
        var contract = base.CreateObjectContract(objectType);
        contract.IsReference = isGraph && !objectType.IsValueType;
        SelectMembers(contract);
        FormerMemberNames.Apply(contract);
        UnknownMembers.Detect(contract, isFirstFormat: false);
        TextJsonAttributes.ReportUnsupported(contract, Nullable.GetUnderlyingType(objectType) ?? objectType, _system);
        return contract;
    }

    /// <summary>Determines which members are written, and what a missing member means.</summary>
    protected virtual void SelectMembers(JsonObjectContract contract)
    {
        IgnoreComputed(contract);
        foreach (var property in contract.Properties.Where(property => IsPart(contract, property)))
            LeaveOutDefault(property);
        if (omitsUnset)
            UnsetMembers.Omit(contract, IsMadeOfParts(contract));
        if (IsMadeOfParts(contract) || contract.UnderlyingType.IsValueType)
            IgnoredDefaults.Detect(contract);
    }

    /// <summary>True if a reader passes members to a constructor.</summary>
    protected static bool IsMadeOfParts(JsonObjectContract contract) =>
        contract.CreatorParameters.Count > 0 && (contract.OverrideCreator is not null || contract.DefaultCreator is null);

    protected static bool IsPart(JsonObjectContract contract, JsonProperty property) =>
        IsMadeOfParts(contract) && contract.CreatorParameters.GetClosestMatchProperty(property.PropertyName!) is not null;

    protected static void IgnoreComputed(JsonObjectContract contract)
    {
        foreach (var property in contract.Properties)
            property.Ignored |= !property.Writable && !property.HasMemberAttribute && !IsPart(contract, property);
    }

    protected override JsonProperty CreateProperty(MemberInfo member, MemberSerialization memberSerialization)
    {
        var property = base.CreateProperty(member, memberSerialization);
        if (PolymorphicValueConverter.AppliesTo(property.PropertyType!))
            property.Converter ??= _polymorphic;
        if (property.Writable)
            return property;

        if (member is PropertyInfo declared && declared.GetSetMethod(nonPublic: true) is not null)
        {
            property.Writable = true;
        }
        else if (FieldValue.BackingFieldOf(member) is { } field)
        {
            property.ValueProvider = new FieldValue(field);
            property.Writable = true;
        }

        return property;
    }

    protected override JsonConverter? ResolveContractConverter(Type objectType)
    {
        if (base.ResolveContractConverter(objectType) is { } declared)
            return declared;
        foreach (var converter in converters)
        {
            if (converter.CanConvert(objectType))
                return converter;
        }

        if (objectType.IsEnum)
            return EnumConverter.Instance;
        if (LossyConversions.ConverterFor(objectType) is { } checking)
            return checking;
        if (LosslessScalarConverter.For(objectType) is { } exact)
            return exact;
        if (_surrogates.CanConvert(objectType))
            return _surrogates;
        return objectType.IsGenericType && objectType.GetGenericTypeDefinition() == typeof(KeyValuePair<,>)
            ? (JsonConverter)Activator.CreateInstance(
                typeof(PairConverter<,>).MakeGenericType(objectType.GetGenericArguments()), _polymorphic)!
            : null;
    }

    /// <summary>A missing constructor argument gets its type's default, so a value that is exactly that default can be omitted.</summary>
    private static void LeaveOutDefault(JsonProperty property)
    {
        if (property.DefaultValue is not null)
            return;
        property.NullValueHandling ??= NullValueHandling.Ignore;
        if (property.PropertyType!.IsPrimitive && property.PropertyType != typeof(double))
            property.DefaultValueHandling ??= DefaultValueHandling.Ignore;
    }
}
