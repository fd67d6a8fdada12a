using Microsoft.CodeAnalysis;

namespace Akka.Smr.Analyzers.Rules;

/// <summary>The members of .NET, Akka.NET and common libraries that make replicas diverge, however they are used.</summary>
internal static class ApiTable
{
    private const string All = "*";
    private const string UtcNow = "Apply.UtcNow";
    private const string UtcDateTime = "Apply.UtcNow.UtcDateTime";

    /// <summary>Indexed by the type's full metadata name, and then by member name.</summary>
    private static readonly Dictionary<string, Dictionary<string, Api>> Types = new(StringComparer.Ordinal);

    /// <summary>The type names without namespaces. Most types match none of them, so their full name need not be built.</summary>
    private static readonly HashSet<string> ShortNames = new(StringComparer.Ordinal);

    private static readonly Dictionary<string, Api> Namespaces = new(StringComparer.Ordinal)
    {
        ["System.IO.MemoryMappedFiles"] = new(Catalogue.ExternalIo, null),
        ["System.IO.Pipes"] = new(Catalogue.ExternalIo, null),
        ["System.Net.NetworkInformation"] = new(Catalogue.ExternalIo, null),
        ["System.Net.Sockets"] = new(Catalogue.ExternalIo, null),
        ["System.Net.WebSockets"] = new(Catalogue.ExternalIo, null),
    };

    static ApiTable()
    {
        AddTimeAndRandomness();
        AddConcurrency();
        AddExternalIo();
        AddNodeDependent();
    }

    /// <summary>Returns the entry for a member or for the member that it overrides, or null.</summary>
    public static Api? Find(ISymbol member)
    {
        for (var type = member.ContainingType?.OriginalDefinition; type is not null; type = type.BaseType?.OriginalDefinition)
        {
            if (ShortNames.Contains(type.MetadataName) && Types.TryGetValue(FullNameOf(type), out var members))
                return members.TryGetValue(member.Name, out var api) || members.TryGetValue(All, out api) ? api : null;
        }

        // The enums and exceptions in these namespaces are harmless.
        return member is IMethodSymbol && member.ContainingType is { TypeKind: TypeKind.Class } containingType
            && containingType.ContainingNamespace is { } space
            && Namespaces.TryGetValue(space.ToDisplayString(), out var any) && !containingType.IsOrDerivesFrom("System.Exception")
            ? any
            : null;
    }

    public static string FullNameOf(INamedTypeSymbol type) =>
        type.ContainingNamespace is { IsGlobalNamespace: false } space
            ? space.ToDisplayString() + "." + type.MetadataName
            : type.MetadataName;

    /// <summary>Returns true if a class has this full name or derives from a class that has.</summary>
    public static bool IsOrDerivesFrom(this ITypeSymbol? type, string fullName)
    {
        for (; type is not null; type = type.BaseType)
        {
            if (type is INamedTypeSymbol named && fullName.EndsWith(named.MetadataName, StringComparison.Ordinal)
                && FullNameOf(named.OriginalDefinition) == fullName)
                return true;
        }

        return false;
    }

    private static void AddTimeAndRandomness()
    {
        Add(Catalogue.Clock, "System.DateTime", "UtcNow Now", UtcDateTime);
        Add(Catalogue.Clock, "System.DateTime", "Today", UtcDateTime + ".Date");
        Add(Catalogue.Clock, "System.DateTimeOffset", "UtcNow Now", UtcNow);
        Add(Catalogue.Clock, "System.TimeProvider", "GetUtcNow GetLocalNow", UtcNow);
        Add(Catalogue.Clock, "System.TimeProvider", "GetTimestamp GetElapsedTime");
        Add(Catalogue.Clock, "System.Diagnostics.Stopwatch", "Elapsed ElapsedMilliseconds ElapsedTicks GetTimestamp GetElapsedTime");
        Add(Catalogue.Clock, "System.Environment", "TickCount TickCount64");
        Add(Catalogue.Clock, "Akka.Actor.ITimeProvider", "Now", UtcNow);
        Add(Catalogue.Clock, "Akka.Actor.ITimeProvider", "MonotonicClock HighResMonotonicClock", "Apply.ClusterTime");
        Add(Catalogue.Clock, "Akka.Util.MonotonicClock", All);
        Add(Catalogue.Clock, "NodaTime.IClock", All);

        Add(Catalogue.RandomNumbers, "System.Security.Cryptography.RandomNumberGenerator", All);
        Add(Catalogue.RandomNumbers, "System.IO.Path", "GetRandomFileName");
        Add(Catalogue.RandomNumbers, "Akka.Util.ThreadLocalRandom", "Current", "Apply.Random");
        Add(Catalogue.NewGuid, "System.Guid", "NewGuid CreateVersion7", "Apply.NewGuid()");

        Add(Catalogue.TimeZone, "System.DateTime", "ToLocalTime ToUniversalTime FromFileTime");
        Add(Catalogue.TimeZone, "System.DateTimeOffset", "ToLocalTime LocalDateTime");
        Add(Catalogue.TimeZone, "System.TimeZoneInfo", "Local");
        Add(Catalogue.TimeZone, "System.TimeProvider", "LocalTimeZone");
        Add(Catalogue.TimeZone, "System.TimeZone", "CurrentTimeZone");
    }

    private static void AddConcurrency()
    {
        foreach (var type in new[] { "Task", "Task`1", "TaskFactory", "TaskFactory`1", "ValueTask", "ValueTask`1", "Parallel" })
            Add(Catalogue.Concurrency, "System.Threading.Tasks." + type, All);
        foreach (var type in new[] { "Thread", "ThreadPool", "Timer", "PeriodicTimer" })
            Add(Catalogue.Concurrency, "System.Threading." + type, All);
        Add(Catalogue.Concurrency, "System.Threading.WaitHandle", "WaitOne WaitAll WaitAny");
        Add(Catalogue.Concurrency, "System.Threading.ManualResetEventSlim", "Wait");
        Add(Catalogue.Concurrency, "System.Threading.SemaphoreSlim", "Wait WaitAsync");
        Add(Catalogue.Concurrency, "System.Threading.CountdownEvent", "Wait");
        Add(Catalogue.Concurrency, "System.Threading.SpinWait", All);
        Add(Catalogue.Concurrency, "System.Threading.Monitor", "Wait");
        Add(Catalogue.Concurrency, "System.Timers.Timer", All);
        Add(Catalogue.Concurrency, "System.TimeProvider", "CreateTimer");
        Add(Catalogue.Concurrency, "System.Linq.ParallelEnumerable", "AsParallel");
        foreach (var type in new[] { "ITellScheduler", "IActionScheduler", "IRunnableScheduler", "ITimerScheduler", "SchedulerExtensions" })
            Add(Catalogue.Concurrency, "Akka.Actor." + type, All);

        Add(Catalogue.Actors, "Akka.Actor.ICanTell", All);
        Add(Catalogue.Actors, "Akka.Actor.ActorRefImplicitSenderExtensions", All);
        Add(Catalogue.Actors, "Akka.Actor.ActorSelection", "Tell ResolveOne");
        Add(Catalogue.Actors, "Akka.Actor.Futures", "Ask");
        Add(Catalogue.Actors, "Akka.Actor.PipeToSupport", All);
        Add(Catalogue.Actors, "Akka.Actor.GracefulStopSupport", All);
        Add(Catalogue.Actors, "Akka.Actor.IActorRefFactory", All);
        Add(Catalogue.Actors, "Akka.Actor.ActorSystem", "ActorOf ActorSelection Stop Terminate");
        Add(Catalogue.Actors, "Akka.Actor.ActorRefFactoryExtensions", All);
        Add(Catalogue.Actors, "Akka.Event.EventBus`3", "Publish Subscribe Unsubscribe");
        Add(Catalogue.Actors, "Akka.Smr.SmrClient", All);
    }

    private static void AddExternalIo()
    {
        foreach (var type in new[]
        {
            "File",
            "Directory",
            "FileSystemInfo",
            "FileStream",
            "FileSystemWatcher",
            "DriveInfo",
            "RandomAccess"
        })
            Add(Catalogue.ExternalIo, "System.IO." + type, All);
        Add(Catalogue.ExternalIo, "System.IO.Path", "GetTempFileName GetTempPath Exists");
        Add(Catalogue.ExternalIo, "System.IO.Compression.ZipFile", All);
        Add(Catalogue.ExternalIo, "System.Net.Http.HttpMessageInvoker", All);
        Add(Catalogue.ExternalIo, "System.Net.Http.Json.HttpClientJsonExtensions", All);
        Add(Catalogue.ExternalIo, "System.Net.Dns", All);
        Add(Catalogue.ExternalIo, "System.Net.WebClient", All);
        Add(Catalogue.ExternalIo, "System.Net.WebRequest", All);
        Add(Catalogue.ExternalIo, "System.Net.Mail.SmtpClient", All);
        Add(Catalogue.ExternalIo, "Grpc.Core.ClientBase", All);
        foreach (var type in new[]
        {
            "Common.DbConnection",
            "Common.DbCommand",
            "Common.DbDataReader",
            "IDbConnection",
            "IDbCommand",
            "IDataReader"
        })
            Add(Catalogue.ExternalIo, "System.Data." + type, All);
        Add(Catalogue.ExternalIo, "Microsoft.EntityFrameworkCore.DbContext", All);
        Add(Catalogue.ExternalIo, "Microsoft.EntityFrameworkCore.DbSet`1", All);
        Add(Catalogue.ExternalIo, "Dapper.SqlMapper", All);
        Add(Catalogue.ExternalIo, "StackExchange.Redis.IDatabase", All);
        Add(Catalogue.ExternalIo, "System.Diagnostics.Process", "Start Kill WaitForExit StandardOutput");
        Add(Catalogue.ExternalIo, "System.Console", "Read ReadLine ReadKey In OpenStandardInput");
    }

    private static void AddNodeDependent()
    {
        Add(
            Catalogue.Environment, "System.Environment",
            "GetEnvironmentVariable GetEnvironmentVariables ExpandEnvironmentVariables MachineName ProcessorCount ProcessId ProcessPath "
            + "CurrentDirectory "
            + "UserName UserDomainName OSVersion Version WorkingSet CommandLine GetCommandLineArgs CurrentManagedThreadId StackTrace "
            + "SystemDirectory "
            + "GetFolderPath GetLogicalDrives Is64BitProcess Is64BitOperatingSystem CpuUsage");
        Add(Catalogue.Environment, "System.Diagnostics.Process", All);
        Add(Catalogue.Environment, "System.Runtime.InteropServices.RuntimeInformation", All);
        Add(Catalogue.Environment, "System.OperatingSystem", All);
        Add(Catalogue.Environment, "System.AppContext", All);
        Add(Catalogue.Environment, "System.AppDomain", "CurrentDomain");
        Add(Catalogue.Environment, "System.GC",
            "GetTotalMemory GetGCMemoryInfo GetTotalAllocatedBytes CollectionCount GetAllocatedBytesForCurrentThread");
        Add(Catalogue.Environment, "System.Configuration.ConfigurationManager", All);
        Add(Catalogue.Environment, "Microsoft.Extensions.Configuration.IConfiguration", All);
        Add(Catalogue.Environment, "Microsoft.Extensions.Configuration.ConfigurationBinder", All);
        Add(Catalogue.Environment, "Akka.Cluster.Cluster", "State SelfMember SelfAddress SelfUniqueAddress SelfRoles IsTerminated");

        Add(Catalogue.HashCode, "System.HashCode", "Combine ToHashCode");
        Add(Catalogue.HashCode, "System.StringComparer", "GetHashCode");
        Add(Catalogue.HashCode, "System.Runtime.CompilerServices.RuntimeHelpers", "GetHashCode");

        Add(Catalogue.Formatting, "System.Globalization.CultureInfo", "CurrentCulture CurrentUICulture InstalledUICulture",
            "System.Globalization.CultureInfo.InvariantCulture");
        Add(Catalogue.Comparison, "System.StringComparer", "CurrentCulture", "System.StringComparer.Ordinal");
        Add(Catalogue.Comparison, "System.StringComparer", "CurrentCultureIgnoreCase", "System.StringComparer.OrdinalIgnoreCase");
        Add(Catalogue.Comparison, "System.StringComparison", "CurrentCulture", "System.StringComparison.Ordinal");
        Add(Catalogue.Comparison, "System.StringComparison", "CurrentCultureIgnoreCase", "System.StringComparison.OrdinalIgnoreCase");
    }

    private static void Add(Rule rule, string type, string members, string? replacement = null)
    {
        ShortNames.Add(type.Substring(type.LastIndexOf('.') + 1));
        if (!Types.TryGetValue(type, out var known))
            Types.Add(type, known = new Dictionary<string, Api>(StringComparer.Ordinal));
        foreach (var member in members.Split(' '))
            known.Add(member, new Api(rule, replacement));
    }
}
