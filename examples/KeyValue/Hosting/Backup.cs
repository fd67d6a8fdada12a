using Akka.Shared;
using KeyValue.Options;

namespace KeyValue.Hosting;

/// <summary>Downloads a backup of the store from a running node.</summary>
internal static class Backup
{
    /// <summary>Writes the backup to a file, and returns the exit code.</summary>
    public static async Task<int> Fetch(HostPort node, string file)
    {
        using var client = new HttpClient { Timeout = Timeout.InfiniteTimeSpan };
        try
        {
            var response = await client.GetAsync(new Uri($"http://{node}/v1/backup"), HttpCompletionOption.ResponseHeadersRead)
                .ConfigureAwait(false);
            if (!response.IsSuccessStatusCode)
                throw new StorageException(
                    ExitCode.DiskFault,
                    $"{node} could not create a backup: {await response.Content.ReadAsStringAsync().ConfigureAwait(false)}");
            // An existing backup with the same name is replaced only once the new one is complete.
            var unfinished = $"{file}.part";
            var target = File.Create(unfinished);
            await using (target.ConfigureAwait(false))
            {
                await response.Content.CopyToAsync(target).ConfigureAwait(false);
                DurableFiles.Flush(target);
            }

            DurableFiles.Replace(unfinished, file);
            DurableFiles.FlushFolder(Path.GetDirectoryName(Path.GetFullPath(file))!);
            return ExitCode.Success;
        }
        catch (Exception failure) when (failure is HttpRequestException or IOException or UnauthorizedAccessException)
        {
            throw new StorageException(ExitCode.DiskFault, $"Cannot write a backup of {node} to {file}: {failure.Message}");
        }
    }
}
