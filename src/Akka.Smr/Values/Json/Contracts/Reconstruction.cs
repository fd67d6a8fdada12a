using System.Reflection;
using Akka.Smr.Values.Json.Converters;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.Values.Json.Contracts;

/// <summary>
/// Creates an object from its members as Json.NET does. A contract that uses it can return another object than the one that it has filled,
/// for which Json.NET has no hook.
/// </summary>
internal sealed class Reconstruction
{
    private readonly JsonObjectContract _contract;
    private readonly ObjectConstructor<object>? _create;
    private readonly JsonProperty[] _parameters;
    private readonly JsonProperty[] _assigned;

    // The parameters that pass a placeholder for a stored null, although their constructor does not expect one.
    private int[] _withPlaceholder = [];

    /// <param name="contract">The complete contract of the type, without a <see cref="StandIn"/>.</param>
    public Reconstruction(JsonObjectContract contract)
    {
        _contract = contract;
        _parameters = contract.OverrideCreator is null && contract.DefaultCreator is not null ? [] : [.. contract.CreatorParameters];
        _create = contract switch
        {
            { OverrideCreator: { } create } => create,
            { DefaultCreator: { } create } => _ => create(),
            _ when _parameters.Length > 0 && contract.CreatedType.GetConstructors() is [var only] =>
                arguments => only.Invoke(BindingFlags.DoNotWrapExceptions, null, arguments, null),
            _ => null,
        };
        Members = [.. contract.Properties.Where(static member => member is { Ignored: false, Readable: true })];
        _assigned =
        [
            .. contract.Properties.Where(member => member is { Ignored: false, Writable: true }
                && (_parameters.Length == 0 || contract.CreatorParameters.GetClosestMatchProperty(member.PropertyName!) is null)),
        ];
    }

    /// <summary>The members that are stored.</summary>
    public JsonProperty[] Members { get; }

    /// <summary>False if Json.NET finds no constructor that it can use.</summary>
    public bool IsPossible => _create is not null;

    /// <summary>True if the constructor receives members.</summary>
    public bool HasArguments => _parameters.Length > 0;

    /// <summary>Returns the object that a reader would create if each stored member were read back unchanged.</summary>
    /// <param name="value">The original.</param>
    /// <param name="missing">A member that the data lacks.</param>
    public object CopyOf(object value, JsonProperty? missing = null) => Create(
        [
            .. _parameters.Concat(_assigned).Select(StoredMemberOf)
                .Select(member => member is null || member == missing ? null : member.ValueProvider!.GetValue(value)),
        ]);

    /// <summary>Lets <see cref="Intercept"/> tell a missing argument of the constructor from a stored null.</summary>
    public void DetectMissingArguments()
    {
        _withPlaceholder = [.. Enumerable.Range(0, _parameters.Length).Where(i => !DeclaredDefaults.AppliesTo(_parameters[i])
            && _parameters[i].PropertyType is { } type && (!type.IsValueType || Nullable.GetUnderlyingType(type) is not null))];
        foreach (var i in _withPlaceholder)
            _parameters[i].Converter = DeclaredDefaults.KeepingNull(_parameters[i].Converter ?? _contract.ItemConverter);
    }

    /// <summary>Makes Json.NET pass every member to the contract's creator, after the arguments of the constructor.</summary>
    public void PassAllMembers()
    {
        if (!HasArguments)
            _contract.CreatorParameters.Clear();
        foreach (var member in _assigned)
        {
            var converter = DeclaredDefaults.KeepingNull(member.Converter ?? _contract.ItemConverter);
            _contract.CreatorParameters.Add(ParameterFor(member, converter));
        }
    }

    /// <summary>Makes the contract read a value from its stand-in, or else from its members.</summary>
    /// <param name="standIn">The member of the stand-in.</param>
    /// <param name="fromContent">Returns the value for the stand-in's content, or null to use the members.</param>
    /// <param name="replace">Returns the value for an object that was made of members, and the members that the data lacked.</param>
    public void Intercept(
        JsonProperty standIn, Func<object, object?> fromContent, Func<object, IReadOnlyList<JsonProperty>, object>? replace = null)
    {
        PassAllMembers();
        _contract.CreatorParameters.Add(ParameterFor(standIn, converter: null));
        _contract.OverrideCreator = arguments =>
        {
            if (arguments[^1] is { } content && fromContent(content) is { } value)
                return value;
            if (replace is null)
                return Create(arguments);
            JsonProperty[] missing =
                [.. _parameters.Concat(_assigned).Where((_, i) => arguments[i] is null).Select(StoredMemberOf).OfType<JsonProperty>()];
            foreach (var i in _withPlaceholder)
                arguments[i] = arguments[i] is { } argument ? DeclaredDefaults.WithoutPlaceholder(argument) : null;
            return replace(Create(arguments), missing);
        };
    }

    private static JsonProperty ParameterFor(JsonProperty member, JsonConverter? converter) => new()
    {
        PropertyName = member.PropertyName,
        UnderlyingName = member.UnderlyingName,
        DeclaringType = member.DeclaringType,
        PropertyType = member.PropertyType,
        Converter = converter,
        Writable = true,
    };

    private JsonProperty? StoredMemberOf(JsonProperty argument) =>
        _contract.Properties.GetClosestMatchProperty(argument.PropertyName!) is { Ignored: false, Readable: true } member ? member : null;

    private object Create(object?[] arguments)
    {
        var created = _create?.Invoke(arguments[.._parameters.Length]) ?? throw new JsonSerializationException(
            $"{_contract.CreatedType} has no constructor that Json.NET can choose.");
        for (var i = 0; i < _assigned.Length; i++)
        {
            if (arguments[_parameters.Length + i] is { } value)
                _assigned[i].ValueProvider!.SetValue(created, DeclaredDefaults.WithoutPlaceholder(value));
        }

        return created;
    }
}
