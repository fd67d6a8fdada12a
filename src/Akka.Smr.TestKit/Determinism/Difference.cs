using System.Text.Json;

namespace Akka.Smr.TestKit.Determinism;

/// <summary>Describes where two values differ and what each contains there.</summary>
internal static class Difference
{
    private const int MaxShownChars = 200;

    /// <summary>Describes the difference between two unequal JSON texts.</summary>
    public static string Between(string one, string other) => Between(CanonicalJson.Parse(one), CanonicalJson.Parse(other), "");

    private static string Between(JsonElement one, JsonElement other, string path)
    {
        if (one.ValueKind == JsonValueKind.Object && other.ValueKind == JsonValueKind.Object)
        {
            foreach (var member in one.EnumerateObject())
            {
                if (!other.TryGetProperty(member.Name, out var otherValue) || otherValue.GetRawText() != member.Value.GetRawText())
                    return Between(member.Value, otherValue, $"{path}{(path.Length > 0 ? "." : "")}{member.Name}");
            }
        }

        if (one.ValueKind == JsonValueKind.Array && other.ValueKind == JsonValueKind.Array)
        {
            var (items, others) = (Items(one), Items(other));
            var (more, less) = (Without(items, others), Without(others, items));

            // Exactly one item has changed, so descend into it.
            if (more.Count == 1 && less.Count == 1)
                return Between(CanonicalJson.Parse(more[0]), CanonicalJson.Parse(less[0]), $"{path}[{items.IndexOf(more[0])}]");
            if (more.Count + less.Count > 0)
                return $"{PathPrefix(path)}one has {List(more)}, and the other {List(less)}";
        }

        return $"{PathPrefix(path)}{Short(one)} and {Short(other)}";
    }

    private static string PathPrefix(string path) => path.Length > 0 ? $"{path}: " : "";

    private static List<string> Items(JsonElement array) => [.. array.EnumerateArray().Select(static item => item.GetRawText())];

    private static List<string> Without(List<string> items, List<string> others)
    {
        var left = items.ToList();
        foreach (var item in others)
            left.Remove(item);
        return left;
    }

    private static string List(List<string> items) => items.Count == 0 ? "nothing" : Truncate(string.Join(", ", items));

    private static string Short(JsonElement value) => value.ValueKind == JsonValueKind.Undefined ? "nothing" : Truncate(value.GetRawText());

    private static string Truncate(string text) => text.Length <= MaxShownChars ? text : $"{text[..MaxShownChars]}...";
}
