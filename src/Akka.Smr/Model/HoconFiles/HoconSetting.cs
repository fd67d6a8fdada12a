namespace Akka.Smr.Model.HoconFiles;

/// <summary>A setting, a section or a list element in a HOCON text.</summary>
/// <param name="Path">The keys from the root. A list element has a key that no other setting has.</param>
/// <param name="Start">The position of its key, or of the element.</param>
internal sealed record HoconSetting(string[] Path, int Start)
{
    /// <summary>The position after its value and separator.</summary>
    public int End { get; set; }

    /// <summary>The number of strings, lists, sections and substitutions that its value joins.</summary>
    public int Parts { get; set; }

    public bool IsSection { get; set; }

    public bool HasString { get; set; }

    public List<Substitution> Substitutions { get; } = [];

    public bool IsAt(ReadOnlySpan<string> path) => path.SequenceEqual(Path);

    public bool IsAtOrBelow(ReadOnlySpan<string> path) => Path.AsSpan().StartsWith(path);

    /// <summary>A <c>${NAME}</c>, or an optional <c>${?NAME}</c>, and its range in the text.</summary>
    internal sealed record Substitution(string Name, bool IsOptional, int Start, int End)
    {
        public string[] Target { get; } = Name.Split('.');
    }
}
