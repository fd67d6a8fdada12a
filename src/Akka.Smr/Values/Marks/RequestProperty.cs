using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using Akka.Smr.Runtime;
using Akka.Smr.Values.Json.Contracts;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.Values.Marks;

/// <summary>A stored property of a request's type. Its default is the value that it gets from data that lacks it.</summary>
internal sealed class RequestProperty
{
    private const BindingFlags Instance = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    private readonly JsonProperty _property;
    private readonly object? _default;
    private readonly object?[]? _defaultItems;

    /// <param name="contract">The owner's contract.</param>
    /// <param name="property">The property.</param>
    /// <param name="sample">An owner. Its values are passed to the constructor, which may validate them.</param>
    public RequestProperty(JsonObjectContract contract, JsonProperty property, object sample)
    {
        var isConstructed = contract.CreatorParameters.Count > 0 && contract is { OverrideCreator: not null } or { DefaultCreator: null };
        var parameter = isConstructed ? contract.CreatorParameters.GetClosestMatchProperty(property.PropertyName!) : null;
        _property = property;
        Name = Fnv.Hash32(property.PropertyName!);
        MayBeDropped = HasAttribute(property) || HasAttribute(parameter) || HasAttributeInConstructor(sample.GetType(), property);

        // The defaults of a struct's parameters are applied after its creation, which StaysDefault cannot see.
        var startsAtZero = parameter is not null
            ? !DeclaredDefaults.AppliesTo(parameter)
            : sample is not ValueType && MemberInitialization.StaysDefault(contract, property);
        _default = property.DefaultValue ?? ZeroOf(property.PropertyType!);
        if (startsAtZero || property.DefaultValue is not null)
            return;
        try
        {
            if ((isConstructed ? Construct(contract, parameter, sample) : contract.DefaultCreator?.Invoke()) is not { } blank)
                return;
            _default = property.ValueProvider!.GetValue(blank);
            _defaultItems = _default is IEnumerable items and not string ? [.. items.Cast<object?>()] : null;
        }
        catch (Exception thrown) when (thrown is not OutOfMemoryException)
        {
            // The default is unknown, so every value counts as filled.
            _default = new object();
        }
    }

    /// <summary>The hash of the stored name.</summary>
    public uint Name { get; }

    public bool MayBeDropped { get; }

    /// <summary>True if no value of the property has properties of its own.</summary>
    public bool IsScalar { get; init; }

    /// <summary>Returns false if the serializer omits the property of this owner.</summary>
    public bool TryRead(object owner, out object? value)
    {
        var isStored = _property.ShouldSerialize?.Invoke(owner) != false;
        value = isStored ? _property.ValueProvider!.GetValue(owner) : null;
        return isStored;
    }

    public bool IsDefault(object? value) => Equals(value, _default)
        || (_defaultItems is not null && value is IEnumerable items && items.Cast<object?>().SequenceEqual(_defaultItems));

    private static object? ZeroOf(Type type) =>
        type.IsValueType && Nullable.GetUnderlyingType(type) is null ? RuntimeHelpers.GetUninitializedObject(type) : null;

    private static bool HasAttribute(JsonProperty? property) =>
        property?.AttributeProvider?.GetAttributes(typeof(MayBeDroppedAttribute), inherit: true) is [_, ..];

    // The reader does not call the constructor of a struct or of a base record.
    private static bool HasAttributeInConstructor(Type owner, JsonProperty property) => new[] { owner, property.DeclaringType ?? owner }
        .SelectMany(static type => type.GetConstructors(Instance)).SelectMany(static constructor => constructor.GetParameters())
        .Any(parameter => parameter.IsDefined(typeof(MayBeDroppedAttribute))
            && string.Equals(parameter.Name, property.UnderlyingName, StringComparison.OrdinalIgnoreCase));

    /// <summary>Creates an owner as the reader does. For a missing argument, the contract passes the declared default.</summary>
    private static object? Construct(JsonObjectContract contract, JsonProperty? missing, object sample)
    {
        var parameters = contract.CreatorParameters;
        object?[] arguments =
        [
            .. parameters.Select(parameter => parameter == missing
                ? null
                : contract.Properties.GetClosestMatchProperty(parameter.PropertyName!)?.ValueProvider?.GetValue(sample)),
        ];
        return contract.OverrideCreator?.Invoke(arguments)
            ?? sample.GetType().GetConstructor(Instance, [.. parameters.Select(static one => one.PropertyType!)])?.Invoke(arguments);
    }
}
