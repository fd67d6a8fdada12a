using System.Diagnostics.CodeAnalysis;
using Akka.Smr.Values.Types;

namespace Akka.Smr;

/// <summary>
/// Reads a value that is declared as <c>object</c>, such as the value of a refusal, the reply in a <c>CommandAnswered</c> or an event. A
/// pattern on such a value sees only the form in which it was written: either a union, or its case.
/// </summary>
public static class SmrUnion
{
    /// <summary>Like <c>value is T result</c>, but it also takes a case out of its union, and puts a case into the union.</summary>
    /// <typeparam name="T">A union, one of its cases, or any other type.</typeparam>
    /// <param name="value">The value.</param>
    /// <param name="result">The value as a <typeparamref name="T"/>.</param>
    /// <returns>False if the value is null, or has neither form.</returns>
    public static bool TryGet<T>(object? value, [NotNullWhen(true)] out T? result)
    {
        result = default;
        return value is not null && UnionType.TryConvert(value, out result) && result is not null;
    }
}
