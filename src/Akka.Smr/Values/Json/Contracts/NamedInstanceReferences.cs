using System.Runtime.CompilerServices;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.Values.Json.Contracts;

/// <summary>
/// Lets a reader know one of the <see cref="NamedInstances"/> under several ids, which Json.NET's own resolver refuses. Earlier versions
/// read a new copy from each message, and a state then stores each copy under an id of its own.
/// </summary>
internal sealed class NamedInstanceReferences : IReferenceResolver
{
    // The context is the object that Json.NET creates for one deserialization.
    private readonly ConditionalWeakTable<object, Dictionary<string, object>> _named = [];
    private readonly IReferenceResolver _others = new JsonSerializer().ReferenceResolver!;

    public void AddReference(object context, string reference, object value)
    {
        if (NamedInstances.Contains(value))
            _named.GetOrCreateValue(context)[reference] = value;
        else
            _others.AddReference(context, reference, value);
    }

    public object ResolveReference(object context, string reference) =>
        (object?)_others.ResolveReference(context, reference)
        ?? (_named.TryGetValue(context, out var named) ? named.GetValueOrDefault(reference) : null)!;

    public string GetReference(object context, object value) => _others.GetReference(context, value);

    public bool IsReferenced(object context, object value) => _others.IsReferenced(context, value);
}
