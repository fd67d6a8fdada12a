namespace Akka.Smr.Sqlite.Tests.Machines;

/// <summary>The rows of <see cref="Store"/> in a plain sorted dictionary.</summary>
internal sealed class StoreModel
{
    // The last two sort differently in UTF-8 and in UTF-16.
    private static readonly string[] Letters = ["", "\0", "a", "b", "é", "日", "\U0001F600", "\uFF21"];
    private static readonly string[] Kinds = ["put", "put", "put", "put", "put", "remove", "get", "after", "up", "down"];

    private SortedDictionary<string, string> _rows = new(StringComparer.Ordinal);

    public string All => Store.Show(_rows);

    public static Edit RandomEdit(Random random)
    {
        var steps = Enumerable.Range(0, random.Next(1, 7))
            .Select(_ => new Step(random.Next(25) == 0 ? "cut" : Kinds[random.Next(Kinds.Length)], Key(), Key()));
        return new Edit([.. random.Next(6) == 0 ? steps.Append(new Step(random.Next(2) == 0 ? "throw" : "fail")) : steps]);

        string Key() => string.Concat(random.GetItems(Letters, 3));
    }

    /// <summary>Returns the reply, or the text of the failure.</summary>
    public string Run(Edit edit)
    {
        var rows = new SortedDictionary<string, string>(_rows, StringComparer.Ordinal);
        var seen = new List<string>();
        foreach (var (kind, key, other) in edit.Steps)
        {
            if (kind is "throw" or "fail")
                return $"seen: {string.Join(';', seen)}";
            var range = rows.Where(row => string.CompareOrdinal(row.Key, key) >= 0 && string.CompareOrdinal(row.Key, other) < 0).ToList();
            if (kind == "cut")
                range.ForEach(row => rows.Remove(row.Key));
            seen.Add(kind switch
            {
                "put" => rows[key] = other,
                "remove" => rows.Remove(key) ? "removed" : "missing",
                "get" => rows.GetValueOrDefault(key, "missing"),
                "after" => Store.Show(rows.Where(row => string.CompareOrdinal(row.Key, key) > 0).Take(3)),
                "up" => Store.Show(range.Take(5)),
                "down" => Store.Show(Enumerable.Reverse(range).Take(5)),
                _ => "",
            });
        }

        _rows = rows;
        return string.Join(';', seen);
    }
}
