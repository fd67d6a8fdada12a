using System.Globalization;
using System.Text;

namespace Akka.Smr.Runtime;

/// <summary>Refuses a text that is too long, without reading more of it than the limit.</summary>
[ExtensionApi]
internal static class BoundedText
{
    /// <summary>Reads a file, which may be a pipe. Throws <see cref="InvalidDataException"/> if it is too long.</summary>
    public static string ReadFile(string path, int maxLength)
    {
        using var reader = File.OpenText(path);
        var text = new StringBuilder();
        var buffer = new char[16 << 10];
        while (reader.Read(buffer) is > 0 and var count)
        {
            if (text.Append(buffer, 0, count).Length > maxLength)
                throw TooLong(maxLength);
        }

        return text.ToString();
    }

    /// <summary>Returns the text. Throws <see cref="InvalidDataException"/> if it is too long.</summary>
    public static string Check(string text, int maxLength) => text.Length <= maxLength ? text : throw TooLong(maxLength);

    private static InvalidDataException TooLong(int maxLength) => new(string.Create(
        CultureInfo.InvariantCulture, $"It exceeds the limit of {maxLength:N0} characters. Check that it is the right file."));
}
