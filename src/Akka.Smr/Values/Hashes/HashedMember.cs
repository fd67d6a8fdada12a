using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.Serialization;
using Akka.Smr.Runtime.Reflection;
using Akka.Smr.Values.Copies;
using Akka.Smr.Values.Json.Contracts;
using Akka.Smr.Values.Outlines;
using Akka.Smr.Values.Types;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.Values.Hashes;

/// <summary>Describes how a member is stored, and tells whether a replica whose type lacks the member would lose a value.</summary>
internal sealed class HashedMember
{
    private const BindingFlags Instance = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    private readonly JsonObjectContract? _contract;
    private readonly JsonProperty? _property;

    // Earlier payload formats ignore the default of a parameter.
    private readonly bool _isZeroUnset;
    private readonly object? _declaredDefault;
    private ContentHash? _unset;
    private ContentHash? _missing;
    private ulong? _default;
    private bool _isDerived;
    private bool _wasFilled;

    /// <summary>Initializes the description. The contract is null unless the JSON serializer stores the owner member by member.</summary>
    public HashedMember(StateMember access, Type owner, JsonObjectContract? contract)
    {
        var parameters = TypeHierarchy.Of(owner).SelectMany(static level => level.GetConstructors(Instance))
            .SelectMany(static constructor => constructor.GetParameters())
            .Where(parameter => access.Name.Equals(parameter.Name, StringComparison.OrdinalIgnoreCase)).ToList();
        var former = (access.Declaration is Type ? null : access.Declaration.GetCustomAttribute<FormerNameAttribute>())
            ?? parameters.SelectMany(static parameter => parameter.GetCustomAttributes<FormerNameAttribute>()).FirstOrDefault();
        (Access, _contract, _isZeroUnset) = (access, contract, parameters.Count > 0);
        _property = former is null
            ? contract?.Properties.FirstOrDefault(property => property.UnderlyingName == access.Name)
            : contract?.Properties.GetClosestMatchProperty(former.Name);
        Name = Column.NameOf(_property?.PropertyName ?? former?.Name ?? access.Name);
        _declaredDefault = parameters.Select(DeclaredDefaults.Of).Append(_property?.DefaultValue)
            .FirstOrDefault(access.Type.IsInstanceOfType);
        _isDerived = _property is not { Ignored: false } || MayBeAssignedWhenRead(owner, contract!)
            || (_property.DefaultValue is { } declared && !access.Type.IsInstanceOfType(declared));
    }

    public StateMember Access { get; }

    public uint Name { get; }

    public bool IsIgnored => _property is { Ignored: true };

    public bool IsConverted =>
        _property?.ItemConverter is not null || Access.Declaration.IsDefined(typeof(JsonConverterAttribute), inherit: false);

    private object? Default => _declaredDefault
        ?? (Access.Type.IsValueType && Access.Type == Access.Model.Type ? RuntimeHelpers.GetUninitializedObject(Access.Type) : null);

    /// <summary>Tells whether a replica whose type lacks the member loses this value, may lose it, or keeps everything.</summary>
    public ColumnMarks MarksOf(object owner, in ContentHash value, Column column, FullFingerprint hasher)
    {
        if (!column.Parent!.IsConverted && IsFilled(owner, value, hasher))
            return column.IsAssignedByOwner ? ColumnMarks.Doubtful : ColumnMarks.Filled;
        var isUnset = (!_isDerived && value == _missing) || IsIgnored || column.Parent.Kind == ColumnKind.Pair
            || value == (_unset ??= hasher.HashSeparately(Default, Access.Type));
        return isUnset ? ColumnMarks.None : ColumnMarks.Doubtful;
    }

    /// <summary>
    /// Returns true if the member would have another value in an owner that is read without it. The answer comes from at most two calls of
    /// the owner's constructor in all: a member for which both give its different values is derived from other members.
    /// </summary>
    private bool IsFilled(object owner, in ContentHash value, FullFingerprint hasher)
    {
        if (_isDerived || value.Named == _missing?.Named || (_isZeroUnset && (value.Named == 0 || value.Exact == 0)))
            return false;
        if (_property!.DefaultValue is { } declared && (_default ??= hasher.HashSeparately(declared, Access.Type).Named) == value.Named)
            return false;
        if (_wasFilled)
            return true;
        var missing = hasher.HashSeparately(ValueIfMissing(owner), Access.Type);
        _wasFilled = missing.Named != value.Named;
        (_isDerived, _missing) = (!_wasFilled && _missing is not null, missing);
        return _wasFilled;
    }

    private bool MayBeAssignedWhenRead(Type owner, JsonObjectContract contract)
    {
        var callbacks = TypeHierarchy.Of(owner).SelectMany(static level => level.GetMethods(Instance | BindingFlags.DeclaredOnly))
            .Where(static one => one.IsDefined(typeof(OnDeserializedAttribute)) || one.IsDefined(typeof(OnDeserializingAttribute)))
            .ToList();
        var setters = owner.GetProperties(Instance).Where(other => other.Name != Access.Name).Select(static other => other.SetMethod);
        var seen = new HashSet<MethodBase>();

        // A contract resolver can add callbacks whose code is unknown.
        return contract.OnDeserializedCallbacks.Count + contract.OnDeserializingCallbacks.Count > callbacks.Count
            || callbacks.Exists(callback => MayUse(callback, isCallback: true))
            || setters.Any(setter => setter is not null && MayUse(setter, isCallback: false));

        bool MayUse(MethodBase method, bool isCallback) => seen.Add(method) && MethodCode.Of(method)?.Exists(step => step.Member switch
        {
            FieldInfo field => field.Name == Access.Field.Name,
            MethodInfo { Name: nameof(Action.Invoke) } => true,
            MethodInfo { IsStatic: false } own when own.DeclaringType!.IsAssignableFrom(owner) =>
                own is { IsVirtual: true, IsFinal: false } || MayUse(own, isCallback),

            // A callback may pass the object on.
            MethodBase other => isCallback && (!KnownTypes.IsLibrary(other.DeclaringType!) || Array.Exists(
                other.GetParameters(), parameter => parameter.ParameterType.IsAssignableFrom(owner))),
            _ => false,
        }) != false;
    }

    // The other arguments are the owner's, because the constructor may validate them. It may also change them, so they are copied.
    private object? ValueIfMissing(object owner)
    {
        try
        {
            if (_contract is { OverrideCreator: null, DefaultCreator: { } create }
                && !(_contract.DefaultCreatorNonPublic && _contract.CreatorParameters.Count > 0))
                return Access.Get(create());
            var (copy, parameters) = (StateCopy.Of(owner)!, _contract!.CreatorParameters);
            var arguments = parameters.Select(parameter => _contract.Properties.GetClosestMatchProperty(parameter.PropertyName!))
                .Select(source => source == _property ? null : source?.ValueProvider!.GetValue(copy)).ToArray();
            var created = _contract.OverrideCreator?.Invoke(arguments)
                ?? owner.GetType().GetConstructor(Instance, [.. parameters.Select(static one => one.PropertyType!)])?.Invoke(arguments);
            return created is null ? null : Access.Get(created);
        }
        catch (Exception thrown) when (thrown is not OutOfMemoryException)
        {
            // Data without the member cannot be read.
            return null;
        }
    }
}
