using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;

namespace Akka.Smr.Values.Json.Collections;

/// <summary>Reads the comparer of a collection of .NET, or of a class that is derived from one. There is one instance per type.</summary>
internal sealed class ComparerAccess
{
    private const BindingFlags AnyInstance = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    private static readonly ConcurrentDictionary<Type, ComparerAccess> OfTypes = new();

    private readonly MethodInvoker? _comparer;
    private readonly MethodInvoker? _wrapped;
    private readonly object? _default;
    private readonly bool _isOrder;
    private readonly Func<object, object?>? _secondary;
    private readonly object? _secondaryDefault;

    private ComparerAccess(Type type)
    {
        var properties = Array.FindAll(
            type.GetProperties(AnyInstance),
            static each => each.DeclaringType!.Namespace?.StartsWith("System.", StringComparison.Ordinal) == true);
        if (Array.Find(properties, static each => each is { Name: "Dictionary" or "Set", GetMethod.IsFamily: true }) is { } wrapped)
            _wrapped = MethodInvoker.Create(wrapped.GetMethod!);
        if (Array.Find(properties, static each => each.Name == "ValueComparer") is { PropertyType.GenericTypeArguments: [var value] } of)
            (_secondary, _secondaryDefault) = (of.GetValue, DefaultOf(typeof(EqualityComparer<>), value));
        else if (type.Namespace is "System.Collections" or "System.Collections.Specialized")
            _secondary = Array.Find(type.GetFields(AnyInstance), IsUntypedComparer) is { } untyped ? untyped.GetValue : null;
        var comparer = Array.Find(properties, static each => each is { Name: "KeyComparer" or "Comparer", GetMethod.IsPublic: true });
        if (comparer?.PropertyType.GenericTypeArguments is not [var key])
            return;
        (ComparerType, _comparer) = (comparer.PropertyType, MethodInvoker.Create(comparer.GetMethod!));
        _isOrder = ComparerType.GetGenericTypeDefinition() == typeof(IComparer<>);
        _default = DefaultOf(_isOrder ? typeof(Comparer<>) : typeof(EqualityComparer<>), key);
    }

    /// <summary>The interface of the collection's own comparer; null if it has none.</summary>
    public Type? ComparerType { get; }

    /// <summary>True if the collection has a comparer, or wraps a collection that may have one.</summary>
    public bool MayHaveComparer => (_comparer ?? _wrapped) is not null;

    public static ComparerAccess Of(Type type) => OfTypes.GetOrAdd(type, static type => new ComparerAccess(type));

    /// <summary>Returns the comparer of a collection; null if it has none, or one that behaves as the default in every process.</summary>
    public object? CustomComparer(object collection)
    {
        if (_wrapped?.Invoke(collection) is { } inner)
            return Of(inner.GetType()).CustomComparer(inner);
        var comparer = _comparer?.Invoke(collection);
        return Equals(comparer, _default) || (!_isOrder && StringComparer.Ordinal.Equals(comparer)) ? null : comparer;
    }

    /// <summary>Returns the custom value comparer of an immutable dictionary, or the comparer of an untyped one, or null.</summary>
    public object? SecondaryComparer(object collection) =>
        _secondary?.Invoke(collection) is { } comparer && !comparer.Equals(_secondaryDefault) && !StringComparer.Ordinal.Equals(comparer)
            ? comparer
            : null;

    private static bool IsUntypedComparer(FieldInfo one) =>
        one.FieldType == typeof(IEqualityComparer) || one.FieldType == typeof(IComparer);

    private static object? DefaultOf(Type comparer, Type item) => comparer.MakeGenericType(item).GetProperty("Default")!.GetValue(null);
}
