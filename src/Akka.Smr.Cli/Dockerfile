# The image of the smr tool and server. In the repository's root:
#
#   dotnet publish src/Akka.Smr.Cli --os linux -o artifacts/smr
#   docker build -f src/Akka.Smr.Cli/Dockerfile -t smr artifacts/smr
#
# The first command compiles ahead of time. Add "--arch arm64" or "--arch x64" for another architecture than your machine's, and
# -p:PublishReadyToRun=false if your package sources lack the compiler.
FROM mcr.microsoft.com/dotnet/aspnet:11.0
RUN install -d -o $APP_UID /data
WORKDIR /data
COPY . /app
USER $APP_UID
ENTRYPOINT ["dotnet", "/app/Akka.Smr.Cli.dll"]
