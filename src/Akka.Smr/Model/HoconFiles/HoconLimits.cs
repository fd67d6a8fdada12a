namespace Akka.Smr.Model.HoconFiles;

/// <summary>The limits of a HOCON text. Akka.NET's parser has none, and would exhaust the stack or the heap.</summary>
internal static class HoconLimits
{
    /// <summary>The characters of the text.</summary>
    public const int Length = 4 << 20;

    /// <summary>The keys and lists in a setting's path, and the substitutions through which its value is reached.</summary>
    public const int Depth = 64;

    /// <summary>The characters that all substitutions together copy.</summary>
    public const int Substituted = 16 << 20;
}
