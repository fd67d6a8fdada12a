using System.Reflection;
using System.Runtime.CompilerServices;
using Akka.Smr.Runtime.Reflection;
using Akka.Smr.Values.Json.Converters;
using Akka.Smr.Values.Payloads;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.Values.Json.Contracts;

/// <summary>
/// Makes the <see cref="NamedInstances"/> of a class read back as themselves. An instance that its stored members identify keeps its
/// bytes, and the reader recognizes it by them. Any other is stored under the name of its field, together with its members if those
/// restore it.
/// </summary>
internal sealed class NamedInstanceContract
{
    private readonly Type _type;
    private readonly Reconstruction _reconstruction;
    private readonly (FieldInfo Field, MemberInfo Declaration)[] _fields;
    private readonly NamedInstance[] _all;
    private readonly NamedInstance[] _byName;
    private readonly NamedInstance[] _byMembers;
    private readonly bool _needsDomainValues;

    private NamedInstanceContract(JsonObjectContract contract, NamedInstance[] all)
    {
        _type = contract.CreatedType;
        _all = all;
        _reconstruction = new Reconstruction(contract);
        _needsDomainValues = NamedInstances.NeedsDomainValues(_type);
        _fields = Array.ConvertAll(NamedInstances.FieldsOf(_type), static field => (field, NamedInstances.DeclarationOf(field)));
        var identified = all.Where(one => Survives(one.Value)
            && !Array.Exists(all, other => !other.Value.Equals(one.Value) && HaveSameFields(other.Value, one.Value, []))).ToArray();

        // A field that can be assigned may hold another object on another node.
        _byName = [.. all.Except(identified).Where(static one => one.IsFixed)];
        _byMembers = HasEqualityOperator(_type) ? [] : Array.FindAll(identified, static one => NamedInstances.HasConstantParts(one.Value));
    }

    private bool IsInForce => !(_needsDomainValues && PayloadSession.Rules.PrecedesDomainValues);

    /// <summary>Changes the contract of a class that has named instances.</summary>
    public static void Apply(JsonObjectContract contract, bool reads)
    {
        if (NamedInstances.Of(contract.CreatedType) is [_, ..] all)
            new NamedInstanceContract(contract, all).Change(contract, reads);
    }

    /// <summary>Returns true if a class has an <c>==</c> operator, so that a copy of an instance is as good as the instance.</summary>
    public static bool HasEqualityOperator(Type type) => Array.Exists(
        type.GetMethods(BindingFlags.Public | BindingFlags.Static | BindingFlags.FlattenHierarchy),
        static method => method.Name == "op_Equality");

    // A mutable object, such as a list, is never the same as its deserialized copy. So a reader never shares one by mistake.
    private static bool AreSame(object? one, object? other) => (one, other) switch
    {
        (null, _) or (_, null) => one == other,
        _ when (NamedInstances.ItemsOf(one), NamedInstances.ItemsOf(other)) is ({ } left, { } right) =>
            left.SequenceEqual(right, EqualityComparer<object?>.Create(AreSame)),
        (decimal or double or float or DateTime, _) => RuntimeHelpers.Equals(one, other),
        (DateTimeOffset left, DateTimeOffset right) => left.EqualsExact(right),
        (string or ValueType, _) => Equals(one, other),
        (Delegate left, Delegate right) => left.Method == right.Method,
        _ => one == other,
    };

    private void Change(JsonObjectContract contract, bool reads)
    {
        // An intercepted object exists only after its members are read, so none of them could refer back to it.
        if ((_byName is [] && _byMembers is []) || (_reconstruction is { IsPossible: true, HasArguments: false } && MayBeInCycle()))
            return;

        // A singleton without content is a common message, and stays on the fast path.
        if (_all is [var only] && _byName is [] && _fields is [] && contract is { OverrideCreator: null, DefaultCreator: not null })
        {
            contract.DefaultCreator = () => only.Value;
            return;
        }

        // Version 1.3.0 skips the name of an instance that it reads as a copy, so the members must stay.
        var restorable = Array.FindAll(_byName, one => _needsDomainValues || Survives(one.Value, isExact: true));
        var standIn = new StandIn(
            "$name", typeof(string), value => IsInForce && NamedInstances.Find(_byName, value) is not null,
            value => NamedInstances.Find(_byName, value)!.Names[0])
        {
            Instances = _byName,
            ReplacesAllMembers = !_needsDomainValues && _byName.Length == _all.Length
                && (!_reconstruction.IsPossible || _reconstruction.Members is []),
            KeepsMembers = value => NamedInstances.Find(restorable, value) is not null,
        };
        if (reads && _byMembers is not [])
            _reconstruction.DetectMissingArguments();
        _reconstruction.Intercept(standIn.AddTo(contract, reads), name => IsInForce ? Named((string)name) : null, Recognize);
    }

    private bool MayBeInCycle() => TypeSearch.MayReach(
        _reconstruction.Members.Select(static member => member.PropertyType!),
        static type => type.IsArray ? [type.GetElementType()!]
            : NamedInstances.IsOfApplication(type) ? NamedInstances.FieldsOf(type).Select(static field => field.FieldType)
            : type.GenericTypeArguments,
        type => type.IsAssignableFrom(_type) || (type.IsAbstract && NamedInstances.IsOfApplication(type)));

    private object Named(string name) => Array.Find(_all, one => one.Names.Contains(name))?.Value ?? throw new JsonSerializationException(
        $"{_type} has no instance with the stored name \"{name}\". If its field was renamed, put [FormerName(\"{name}\")] on it. If newer "
        + "code added it, deploy that code on this node.");

    // The members that the data lacks were added to the class later.
    private object Recognize(object read, IReadOnlyList<JsonProperty> missing) =>
        IsInForce && Array.FindAll(_byMembers, one => HaveSameFields(one.Value, read, missing)) is [var first, .. var others]
        && Array.TrueForAll(others, other => other.Value.Equals(first.Value))
            ? first.Value
            : read;

    private bool HaveSameFields(object one, object other, IReadOnlyList<JsonProperty> except) => Array.TrueForAll(
        _fields,
        each => AreSame(each.Field.GetValue(one), each.Field.GetValue(other))
            || except.Any(member => member.UnderlyingName == each.Declaration.Name));

    private bool Survives(object value, bool isExact = false)
    {
        try
        {
            if (!_reconstruction.IsPossible || Array.Exists(_reconstruction.Members, one => one.ValueProvider!.GetValue(value) is Delegate))
                return false;

            // The constructor creates an object such as a lock or a lookup table again.
            var copy = _reconstruction.CopyOf(value);
            return _fields.Select(each => (Before: each.Field.GetValue(value), After: each.Field.GetValue(copy))).All(field =>
                AreSame(field.Before, field.After) || (!isExact && field is (not (string or ValueType or Delegate), not null)));
        }
        catch (Exception refused) when (refused is not OutOfMemoryException)
        {
            // A reader would get the same exception from the constructor or a setter.
            return false;
        }
    }
}
