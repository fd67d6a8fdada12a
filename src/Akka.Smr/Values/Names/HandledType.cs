namespace Akka.Smr.Values.Names;

/// <summary>A type that the state machine handles.</summary>
/// <param name="TypeName">Full name and simple assembly name, as in "Bank.Deposit, Bank".</param>
/// <param name="IsQuery">True for a query, false for a command.</param>
internal readonly record struct HandledType(string TypeName, bool IsQuery)
{
    /// <summary>Returns the name by which proxies and state machines identify a type.</summary>
    public static string NameOf(Type type)
    {
        var (name, assembly) = FormerTypeNames.ToStored(type, WireNameAttribute.Of(type) ?? "", type.Assembly.GetName().Name);
        return $"{name}, {assembly}";
    }
}
