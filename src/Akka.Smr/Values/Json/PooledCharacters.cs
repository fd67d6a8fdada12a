using System.Buffers;
using Newtonsoft.Json;

namespace Akka.Smr.Values.Json;

/// <summary>Lends Json.NET its buffers. Without a pool, each reader allocates 2 KB, however short its payload is.</summary>
internal sealed class PooledCharacters : IArrayPool<char>
{
    public static PooledCharacters Instance { get; } = new();

    public char[] Rent(int minimumLength) => ArrayPool<char>.Shared.Rent(minimumLength);

    public void Return(char[]? array)
    {
        if (array is not null)
            ArrayPool<char>.Shared.Return(array);
    }
}
